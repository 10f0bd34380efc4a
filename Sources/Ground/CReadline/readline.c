#include "CReadline.h"

#include "../CLateLibraries/optional.h"

// SUSE Linux Enterprise 15 has version 7.
LATE_SONAMES("libreadline.so.8", "libreadline.so.7")

#define FUNCTIONS(F) \
    F(soname(), char *, readline, (const char *prompt), (prompt)) \
    F(soname(), void, add_history, (const char *line), (line)) \
    F(soname(), int, rl_initialize, (void), ()) \
    F(soname(), int, rl_newline, (int count, int key), (count, key)) \
    F(soname(), void, rl_prep_terminal, (int meta), (meta)) \
    F(soname(), int, rl_variable_bind, (const char *name, const char *value), (name, value)) \
    F(soname(), int, rl_bind_key, (int key, rl_command_func_t *command), (key, command))

LATE_OPTIONAL(lockstep_load_readline, FUNCTIONS)

#define VARIABLE(name) __typeof__(&name) late_##name(void) { return LATE_ADDRESS(soname(), name); }
READLINE_VARIABLES(VARIABLE)
