// GNU Readline, loaded on demand: only the interactive shell needs it. readline.c lists the usable functions.
#pragma once
#include <stdio.h>
#include <readline/history.h>
#include <readline/readline.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_readline(void);

/// The library's global variables. Each is reached through a function that returns its address, such as late_rl_point().
#define READLINE_VARIABLES(V) \
    V(rl_line_buffer) V(rl_point) V(rl_readline_name) V(rl_change_environment) V(rl_prep_term_function) \
    V(rl_completion_append_character) V(rl_completion_entry_function) V(rl_completer_word_break_characters)
#define READLINE_ACCESSOR(name) __typeof__(&name) late_##name(void);
READLINE_VARIABLES(READLINE_ACCESSOR)
