// Stubs that load libxml2, bzip2 and libmd on first use. The libraries' own headers declare the functions.
// Loading all of them at startup would dominate the run time of a short command, and most commands need none.
#pragma once
