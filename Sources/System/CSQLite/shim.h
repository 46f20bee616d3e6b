#include <sqlite3.h>

// What SQLite hands back to a virtual table: its own part comes first, then the owner's.
typedef struct {
  sqlite3_vtab base;
  void *owner;
} aion_table;

typedef struct {
  sqlite3_vtab_cursor base;
  void *owner;
} aion_cursor;

// Swift cannot call sqlite3_config, which takes any number of arguments.
static inline int aion_config_memory(int option, sqlite3_mem_methods *methods) {
  return sqlite3_config(option, methods);
}
