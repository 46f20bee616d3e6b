// Starts this program once more, and has it answer a question instead of running `main`.

#include <stdbool.h>

// False on other systems than Linux.
bool aion_has_second_process(void);

// NULL if the process did not start, or did not end well.
char *_Nullable aion_ask_second_process(const char *_Nonnull question);
void aion_free_answer(char *_Nonnull answer);

// For the second process.
void aion_write_answer(const char *_Nonnull answer);
