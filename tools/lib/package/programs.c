// The three programs of the package in one file, so that Swift's runtime is there once. The name it
// is called by says which of them runs.

#include <string.h>

// Swift's package manager gives the entry of a program the name of its module.
int aiond_main(int count, char **arguments);
int aionctl_main(int count, char **arguments);
int aionlog_cli_main(int count, char **arguments);

int main(int count, char **arguments) {
  const char *path = count > 0 ? arguments[0] : "";
  const char *slash = strrchr(path, '/');
  const char *name = slash ? slash + 1 : path;
  if (strcmp(name, "aionctl") == 0) return aionctl_main(count, arguments);
  if (strcmp(name, "aionlog") == 0) return aionlog_cli_main(count, arguments);
  return aiond_main(count, arguments);
}
