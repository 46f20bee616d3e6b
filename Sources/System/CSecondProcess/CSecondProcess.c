#define _GNU_SOURCE
#include "CSecondProcess.h"

#include <stdlib.h>

void aion_free_answer(char *answer) { free(answer); }

#ifdef __linux__
#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

// Question and answer are in one file in memory, which is the second process's standard input.

extern void aion_answer_first_process(const char *question);

static char mark[] = "AION_SECOND_PROCESS=1";

bool aion_has_second_process(void) { return true; }

static bool put(int file, const char *text) {
  return lseek(file, 0, SEEK_SET) == 0 && ftruncate(file, 0) == 0 && dprintf(file, "%s", text) >= 0;
}

static char *get(int file) {
  off_t length = lseek(file, 0, SEEK_END);
  char *text = length < 0 ? NULL : calloc((size_t)length + 1, 1);
  if (text != NULL && pread(file, text, (size_t)length, 0) == length) return text;
  free(text);
  return NULL;
}

static bool run(int file) {
  size_t count = 0;
  while (environ[count] != NULL) count++;
  char **environment = calloc(count + 2, sizeof(char *));
  if (environment == NULL) return false;
  environment[0] = mark;
  for (size_t from = 0, to = 1; from < count; from++) {
    if (strncmp(environ[from], "SWIFT_DETERMINISTIC_HASHING=", 28) != 0) {
      environment[to++] = environ[from];
    }
  }
  char program[] = "/proc/self/exe";
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, file, STDIN_FILENO);
  pid_t process;
  int status = posix_spawn(&process, program, &actions, NULL, (char *[]){program, NULL}, environment);
  posix_spawn_file_actions_destroy(&actions);
  free(environment);
  if (status != 0) return false;
  while (waitpid(process, &status, 0) < 0) {
    if (errno != EINTR) return false;
  }
  return status == 0;
}

char *aion_ask_second_process(const char *question) {
  int file = memfd_create("aion-question", MFD_CLOEXEC);
  if (file < 0) return NULL;
  char *answer = put(file, question) && run(file) ? get(file) : NULL;
  close(file);
  return answer;
}

void aion_write_answer(const char *answer) { _exit(put(STDIN_FILENO, answer) ? 0 : 1); }

// Swift's own constructor, which registers the program's types, is linked first and has run.
__attribute__((constructor)) static void answer_if_asked(void) {
  if (secure_getenv("AION_SECOND_PROCESS") == NULL) return;
  char *question = get(STDIN_FILENO);
  if (question != NULL) aion_answer_first_process(question);
  _exit(1);
}
#else
bool aion_has_second_process(void) { return false; }
char *aion_ask_second_process(const char *question) { return NULL; }
void aion_write_answer(const char *answer) {}
#endif
