// Helpers for memory shared with untrusted processes: ordered access to single words, and protection against pages that
// vanish.
#pragma once
#include <stddef.h>
#include <stdint.h>

/// Loads a word with acquire ordering, so the peer's earlier writes are visible too.
static inline uint32_t lockstep_load_word(const void *_Nonnull word) {
    return __atomic_load_n((const uint32_t *)word, __ATOMIC_ACQUIRE);
}

/// Stores a word with release ordering, so all earlier writes become visible first.
static inline void lockstep_store_word(void *_Nonnull word, uint32_t value) {
    __atomic_store_n((uint32_t *)word, value, __ATOMIC_RELEASE);
}

/// Makes pages of this range that have lost their backing file read as zeros instead of raising SIGBUS. That happens if
/// the peer truncates the file or shared memory runs out. Returns a ticket for `lockstep_unguard_range`, or -1 if too
/// many ranges are guarded.
int lockstep_guard_range(void *_Nonnull start, size_t length);

/// Stops protecting a range from SIGBUS, given its ticket from `lockstep_guard_range`. Call it before unmapping the
/// range.
void lockstep_unguard_range(int ticket);

/// A semaphore in shared memory (sem_overview(7)): initialize it to 0, increment it, or decrement it if it is positive.
int lockstep_semaphore_init(void *_Nonnull semaphore);
void lockstep_semaphore_post(void *_Nonnull semaphore);
void lockstep_semaphore_take(void *_Nonnull semaphore);

/// Waits until the semaphore is positive and decrements it. Returns 0, or -1 on timeout.
int lockstep_semaphore_wait(void *_Nonnull semaphore, int milliseconds);
