#include "CReadline.h"

#include "../CLateLibraries/optional.h"

#define READLINE "libreadline.so.8"
#define FUNCTIONS(F) \
    F(READLINE, char *, readline, (const char *prompt), (prompt)) \
    F(READLINE, void, add_history, (const char *line), (line)) \
    F(READLINE, int, rl_initialize, (void), ()) \
    F(READLINE, int, rl_newline, (int count, int key), (count, key)) \
    F(READLINE, void, rl_prep_terminal, (int meta), (meta)) \
    F(READLINE, int, rl_variable_bind, (const char *name, const char *value), (name, value)) \
    F(READLINE, int, rl_bind_key, (int key, rl_command_func_t *command), (key, command))

LATE_OPTIONAL(lockstep_load_readline, FUNCTIONS)

#define VARIABLE(name) __typeof__(&name) late_##name(void) { return LATE_ADDRESS(READLINE, name); }
READLINE_VARIABLES(VARIABLE)
