// The files of the web UI, compiled into the program.
#pragma once

/// Returns the text of a file in WebUI/Page, such as "main.js", or NULL if there is no such file.
const char *_Nullable lockstep_page_file(const char *_Nonnull name);
