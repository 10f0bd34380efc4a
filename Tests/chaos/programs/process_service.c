// An OCF agent whose resource is a real process, and a job for `lockstep lock` (process_service --job NAME MILLISECONDS).
//
// Every process that starts or provides NAME holds a kernel lock on `active/NAME@NODE`, so the mark disappears exactly when the last of them ends,
// however it ends. As with mount or pg_ctl, the slow part of a start or stop is a child of the agent, which goes on if only the agent is killed.
// A process that is ready for clients also locks `serving/NAME@NODE`, which contains the parameter that it was started with.
#define _GNU_SOURCE
#include "ground_truth.h"
#include <signal.h>
#include <sys/wait.h>

enum { SUCCESS = 0, FAILURE = 1, UNIMPLEMENTED = 3, NOT_RUNNING = 7, PROMOTED = 8 };

static const char *metadata =
    "<?xml version=\"1.0\"?>\n<resource-agent name=\"Process\" version=\"1\"><version>1.1</version>"
    "<longdesc lang=\"en\">A process of the chaos test</longdesc><shortdesc lang=\"en\">A process of the chaos test</shortdesc><parameters>"
    "<parameter name=\"duration\"><longdesc lang=\"en\">How long a start takes, in ms; a stop takes half of it</longdesc>"
    "<shortdesc lang=\"en\">Duration of a start</shortdesc><content type=\"integer\" default=\"100\"/></parameter></parameters>"
    "<actions><action name=\"start\" timeout=\"20s\"/><action name=\"stop\" timeout=\"20s\"/><action name=\"promote\" timeout=\"20s\"/>"
    "<action name=\"demote\" timeout=\"20s\"/><action name=\"monitor\" timeout=\"20s\" interval=\"5s\"/>"
    "<action name=\"meta-data\" timeout=\"5s\"/></actions></resource-agent>\n";

static char node[64];

static int open_mark(const char *kind, const char *name, const char *host) {
    char path[900];
    snprintf(path, sizeof path, "%s/%s/%s@%s", truth, kind, name, host);
    return open(path, O_RDWR | O_CREAT, 0644);
}

// Marks NAME as held by this process and its children. Of two nodes that do so at once, at least one sees the other.
static void hold(const char *name, int is_exclusive) {
    fcntl(open_mark("active", name, node), F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
    for (const char **each = (const char *[]){"n1", "n2", "n3", "r1", NULL}; is_exclusive && *each; each++) {
        const char *other = *each;
        struct flock lock = {.l_type = F_WRLCK};
        if (strcmp(other, node) != 0 && fcntl(open_mark("active", name, other), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK)
            report("VIOLATION %s starts on %s while it is active on %s", name, node, other);
    }
}

static void welcome_clients(const char *name, int duration) {
    int mark = open_mark("serving", name, node);
    dprintf(mark, "%-10d", duration);
    fcntl(mark, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
}

static int open_pid_file(const char *name) {
    char path[300];
    snprintf(path, sizeof path, "/run/%s.pid", name);
    return open(path, O_RDWR | O_CREAT, 0644);
}

// Returns the process that has locked the PID file, or 0. A start that is still in progress is invisible here, as it is to most real agents.
static pid_t server(const char *name) {
    struct flock lock = {.l_type = F_WRLCK};
    int file = open_pid_file(name);
    fcntl(file, F_GETLK, &lock);
    close(file);
    return lock.l_type == F_UNLCK ? 0 : lock.l_pid;
}

static void serve(const char *name, int duration) {
    setsid();
    for (int stream = 0, nowhere = open("/dev/null", O_RDWR); stream < 3; stream++) dup2(nowhere, stream);
    if (fcntl(open_pid_file(name), F_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0) _exit(0);
    welcome_clients(name, duration);
    for (;;) pause();
}

static int result_of_child(void) {
    int status;
    return wait(&status) > 0 && status == 0 ? SUCCESS : FAILURE;
}

static int start(const char *name, int duration, int is_exclusive) {
    if (server(name)) return SUCCESS;
    if (fork() != 0) return result_of_child();
    report("%s %s start", node, name);
    hold(name, is_exclusive);
    pause_for(duration);
    if (fork() == 0) serve(name, duration);
    for (int tries = 0; tries < 1000 && !server(name); tries++) pause_for(10);
    report("%s %s up", node, name);
    _exit(0);
}

static int stop(const char *name, int duration) {
    pid_t process = server(name);
    if (!process) return SUCCESS;
    if (fork() != 0) return result_of_child();
    report("%s %s stop", node, name);
    pause_for(duration / 2);
    kill(process, SIGKILL);
    while (server(name) == process) pause_for(10);
    report("%s %s down", node, name);
    _exit(0);
}

static void ignore(int number) { (void)number; }

// After SIGTERM, the job needs a second to finish.
static int run_job(const char *name, int duration) {
    signal(SIGTERM, ignore);
    report("%s %s up", node, name);
    hold(name, 1);
    welcome_clients(name, duration);
    if (usleep((useconds_t)duration * 1000) != 0) pause_for(1000);
    report("%s %s down", node, name);
    return SUCCESS;
}

static int prefer_promotion(int result) {
    if (result != NOT_RUNNING && system("crm_attribute --promotion --update 10") != 0) fputs("cannot set the promotion score\n", stderr);
    return result;
}

int main(int count, char **words) {
    const char *action = count > 1 ? words[1] : "";
    if (strcmp(action, "meta-data") == 0) return fputs(metadata, stdout) < 0;
    snprintf(truth, sizeof truth, "/run/lab");
    gethostname(node, sizeof node - 1);
    if (strcmp(action, "--job") == 0 && count == 4) return run_job(words[2], atoi(words[3]));

    char name[128], promoted[140];
    snprintf(name, sizeof name, "%s", getenv("OCF_RESOURCE_INSTANCE") ?: "unnamed");
    name[strcspn(name, ":")] = 0;
    snprintf(promoted, sizeof promoted, "%s.promoted", name);
    int duration = atoi(getenv("OCF_RESKEY_duration") ?: "100"), is_clone = getenv("OCF_RESKEY_CRM_meta_clone_max") != NULL;
    if (strcmp(action, "monitor") == 0) {
        int result = !server(name) ? NOT_RUNNING : server(promoted) ? PROMOTED : SUCCESS;
        return is_clone ? prefer_promotion(result) : result;
    }
    if (strcmp(action, "start") == 0) return is_clone ? prefer_promotion(start(name, duration, 0)) : start(name, duration, 1);
    if (strcmp(action, "stop") == 0) return stop(promoted, duration) || stop(name, duration);
    if (strcmp(action, "promote") == 0) return start(promoted, duration, 1);
    if (strcmp(action, "demote") == 0) return stop(promoted, duration);
    return strcmp(action, "validate-all") == 0 ? SUCCESS : UNIMPLEMENTED;
}
