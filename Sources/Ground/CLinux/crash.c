#define _GNU_SOURCE
#include "lockstep_crash.h"

#include <dlfcn.h>
#include <elf.h>
#include <execinfo.h>
#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { FRAME_LIMIT = 64, NAME_LIMIT = 300, SIGNAL_STACK_SIZE = 128 << 10, WAIT_MILLISECONDS = 500, WRITER_SECONDS = 30 };

static const struct {
    int number;
    const char *meaning;
} fatal_signals[] = {
    {SIGILL, "SIGILL (a failed run-time check)"}, {SIGTRAP, "SIGTRAP (a failed run-time check)"},
    {SIGSEGV, "SIGSEGV (an invalid memory access or a stack overflow)"}, {SIGBUS, "SIGBUS (an invalid memory access)"},
    {SIGABRT, "SIGABRT (aborted)"}, {SIGFPE, "SIGFPE (an arithmetic error)"}, {SIGSYS, "SIGSYS (a forbidden system call)"}};
enum { SIGNAL_COUNT = sizeof fatal_signals / sizeof *fatal_signals };

static char program_name[128], build_id[65], report_path[PATH_MAX], log_path[PATH_MAX];
static pthread_key_t signal_stack;
static char report[FRAME_LIMIT * (NAME_LIMIT + 100)];
static size_t report_size;

static void add_prefix(const char *text, size_t limit) {
    for (; *text && limit > 0 && report_size < sizeof report; limit--) report[report_size++] = *text++;
}

static void add(const char *text) { add_prefix(text, SIZE_MAX); }

static void add_number(uintptr_t number, unsigned base) {
    if (number >= base) add_number(number / base, base);
    add_prefix(&"0123456789abcdef"[number % base], 1);
}

// Adds a line such as "lockstepd+0x1234 NAME". The offset is the address that addr2line(1) expects.
static void add_frame(const char *address) {
    Dl_info place;
    struct link_map *object;
    add("    ");
    if (dladdr1(address, &place, (void **)&object, RTLD_DL_LINKMAP) == 0) {
        add("(unknown)\n");
        return;
    }
    add(basename(place.dli_fname));
    add("+0x");
    add_number((uintptr_t)address - object->l_addr, 16);
    if (place.dli_sname) {
        add(" ");
        add_prefix(place.dli_sname, NAME_LIMIT);
    }
    add("\n");
}

static void compose_report(const siginfo_t *signal, pid_t process) {
    char thread[16] = "";
    prctl(PR_GET_NAME, thread);
    add(program_name);
    add(", process ");
    add_number(process, 10);
    add(": thread \"");
    add(thread);
    add("\" crashed with ");
    for (int index = 0; index < SIGNAL_COUNT; index++) {
        if (fatal_signals[index].number == signal->si_signo) add(fatal_signals[index].meaning);
    }
    if (signal->si_code <= 0 && signal->si_pid != process) {
        add(", sent by process ");
        add_number(signal->si_pid, 10);
    }
    add("\nUnix time: ");
    add_number(time(NULL), 10);
    add("\nBuild ID: ");
    add(build_id);
    add("\nBacktrace:\n");
}

static void write_and_close(int descriptor, bool is_durable) {
    if (descriptor < 0) return;
    if (write(descriptor, report, report_size) > 0 && is_durable) fsync(descriptor);
    close(descriptor);
}

static void write_report(void) {
    // A full pipe must not keep the report from the disk.
    struct pollfd output = {.fd = STDERR_FILENO, .events = POLLOUT};
    if (poll(&output, 1, 0) == 1) write_and_close(dup(STDERR_FILENO), false);
    write_and_close(open(log_path, O_WRONLY | O_APPEND), false);
    // The peers cut this node's power if the next daemon does not join in time.
    write_and_close(open(report_path, O_WRONLY | O_CREAT | O_TRUNC, 0600), true);
}

// The writer must hold neither the ports, the watchdog nor the node's lock, and must not outlive a hung disk for long.
static void detach_writer(void) {
    if (syscall(SYS_close_range, 3u, ~0u, 0u) != 0) {
        for (int descriptor = 3; descriptor < 65536; descriptor++) close(descriptor);
    }
    alarm(WRITER_SECONDS);
}

static void await_writer(pid_t writer) {
    for (int waited = 0; waited < WAIT_MILLISECONDS && waitpid(writer, NULL, WNOHANG) == 0; waited += 10) poll(NULL, 0, 10);
}

static void handle_signal(int number, siginfo_t *details, void *context) {
    static atomic_flag is_crashing = ATOMIC_FLAG_INIT;
    (void)context;
    pid_t process = getpid();
    if (number == SIGTRAP && details->si_code <= 0) {
        // Administrators send this signal to Pacemaker for a dump. The main thread receives it as an event.
        if (gettid() != process) tgkill(process, process, number);
        return;
    }
    if (atomic_flag_test_and_set(&is_crashing)) {
        // Another thread is reporting its crash, and will end the process.
        poll(NULL, 0, 2 * WAIT_MILLISECONDS);
    } else {
        // A child does everything that can hang or crash again. Unlike fork(3), the system call takes no locks.
        pid_t writer = syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
        if (writer == 0) detach_writer();
        if (writer < 0) alarm(1);
        if (writer <= 0) {
            void *frames[FRAME_LIMIT];
            int count = backtrace(frames, FRAME_LIMIT);
            compose_report(details, process);
            // The first two frames are this handler and the kernel's return path. After the interrupted instruction come
            // return addresses, which point just past their calls.
            for (int index = 2; index < count; index++) add_frame((char *)frames[index] - (index > 2));
            write_report();
        }
        if (writer == 0) _exit(0);
        if (writer > 0) await_writer(writer);
    }
    // The signal is blocked until this handler returns, so a core dump shows the place of the crash.
    signal(number, SIG_DFL);
    raise(number);
}

// Reads the ID that names the program's debug symbols. The first object is the program itself.
static int read_build_id(struct dl_phdr_info *program, size_t size, void *context) {
    (void)size, (void)context;
    for (const ElfW(Phdr) *segment = program->dlpi_phdr; segment < program->dlpi_phdr + program->dlpi_phnum; segment++) {
        if (segment->p_type != PT_NOTE || segment->p_align != 4) continue;
        const unsigned char *next = (void *)(program->dlpi_addr + segment->p_vaddr), *end = next + segment->p_memsz;
        while (next < end) {
            const ElfW(Nhdr) *note = (const void *)next;
            const unsigned char *content = next + sizeof *note + (note->n_namesz + 3) / 4 * 4;
            for (size_t byte = 0; note->n_type == NT_GNU_BUILD_ID && byte < note->n_descsz && byte < sizeof build_id / 2; byte++) {
                snprintf(build_id + 2 * byte, 3, "%02x", content[byte]);
            }
            next = content + (note->n_descsz + 3) / 4 * 4;
        }
    }
    return 1;
}

static void free_signal_stack(void *stack) {
    sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
    munmap(stack, SIGNAL_STACK_SIZE);
}

void lockstep_report_crashes_of_thread(void) {
    if (!program_name[0]) return;
    // On ARM, a trap raises SIGTRAP, and the kernel skips the handler of a fault whose signal is blocked.
    sigset_t trap;
    sigemptyset(&trap);
    sigaddset(&trap, SIGTRAP);
    pthread_sigmask(SIG_UNBLOCK, &trap, NULL);
    void *stack = mmap(NULL, SIGNAL_STACK_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (stack == MAP_FAILED) return;
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = SIGNAL_STACK_SIZE}, NULL);
    pthread_setspecific(signal_stack, stack);
}

void lockstep_log_crashes_to(const char *path) { snprintf(log_path, sizeof log_path, "%s", path ? path : ""); }

void lockstep_report_crashes(const char *program, const char *file) {
    if (pthread_key_create(&signal_stack, free_signal_stack) != 0) return;
    snprintf(program_name, sizeof program_name, "%s", program);
    snprintf(report_path, sizeof report_path, "%s", file ? file : "");
    dl_iterate_phdr(read_build_id, NULL);
    // The first call loads the unwinder, which allocates memory.
    void *frame;
    backtrace(&frame, 1);
    lockstep_report_crashes_of_thread();
    struct sigaction action = {.sa_sigaction = handle_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART};
    sigemptyset(&action.sa_mask);
    sigaddset(&action.sa_mask, SIGPIPE);
    for (int index = 0; index < SIGNAL_COUNT; index++) sigaddset(&action.sa_mask, fatal_signals[index].number);
    for (int index = 0; index < SIGNAL_COUNT; index++) sigaction(fatal_signals[index].number, &action, NULL);
}
