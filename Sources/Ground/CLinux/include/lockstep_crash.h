// Writes a backtrace when the process crashes. This is C because it runs in a signal handler, where nothing may allocate.
#pragma once

/// Reports every fatal signal on standard error, and then lets it end the process as usual. Call it once, on the main
/// thread, before other threads start.
///
/// A report has code addresses and function names, but no data. Writing it delays the exit by half a second at most.
///
/// - Parameters:
///   - program: the name and version with which a report begins.
///   - file: a file that each report replaces durably, or NULL.
void lockstep_report_crashes(const char *_Nonnull program, const char *_Nullable file);

/// Sets an existing log file to which reports are also appended, or none if `path` is NULL.
void lockstep_log_crashes_to(const char *_Nullable path);

/// Lets the calling thread report a stack overflow or a trap. Does nothing unless crashes are reported.
void lockstep_report_crashes_of_thread(void);
