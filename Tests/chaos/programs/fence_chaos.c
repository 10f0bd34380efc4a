// A fence agent for nodes that are cgroups. It kills every process in the cgroup at once, like a power switch.
#include "ground_truth.h"
#include <dirent.h>
#include <sys/stat.h>
#include <sys/wait.h>

static const char *metadata =
    "<?xml version=\"1.0\"?>\n<resource-agent name=\"fence_chaos\" shortdesc=\"Fence agent of the chaos test\">"
    "<longdesc>Ends all processes of a control group.</longdesc><parameters>"
    "<parameter name=\"action\" unique=\"0\" required=\"1\"><content type=\"string\" default=\"reboot\"/>"
    "<shortdesc lang=\"en\">Fencing action</shortdesc></parameter>"
    "<parameter name=\"truth\" unique=\"0\" required=\"1\"><content type=\"string\"/>"
    "<shortdesc lang=\"en\">Directory outside the nodes</shortdesc></parameter>"
    "<parameter name=\"group\" unique=\"0\" required=\"1\"><content type=\"string\"/>"
    "<shortdesc lang=\"en\">Control group of the node</shortdesc></parameter>"
    "<parameter name=\"target\" unique=\"0\" required=\"1\"><content type=\"string\"/>"
    "<shortdesc lang=\"en\">Name of the node</shortdesc></parameter></parameters>"
    "<actions><action name=\"on\" automatic=\"0\"/><action name=\"off\"/><action name=\"reboot\"/><action name=\"status\"/>"
    "<action name=\"monitor\"/><action name=\"metadata\"/></actions></resource-agent>\n";

static char action[40] = "reboot", target[80], group[400];

static void read_options(void) {
    char line[700];
    while (fgets(line, sizeof line, stdin)) {
        line[strcspn(line, "\n")] = 0;
        char *value = strchr(line, '=');
        if (!value) continue;
        *value++ = 0;
        if (strcmp(line, "action") == 0) snprintf(action, sizeof action, "%s", value);
        if (strcmp(line, "truth") == 0) snprintf(truth, sizeof truth, "%s", value);
        if (strcmp(line, "group") == 0) snprintf(group, sizeof group, "%s", value);
        if (strcmp(line, "target") == 0) snprintf(target, sizeof target, "%s", value);
    }
}

// Removes the markers `DIRECTORY/…@TARGET`.
static void forget(const char *directory_name) {
    char path[700], suffix[90];
    snprintf(path, sizeof path, "%s/%s", truth, directory_name);
    snprintf(suffix, sizeof suffix, "@%s", target);
    DIR *directory = opendir(path);
    if (!directory) return;
    for (struct dirent *entry; (entry = readdir(directory));) {
        size_t length = strlen(entry->d_name), end = strlen(suffix);
        if (length > end && strcmp(entry->d_name + length - end, suffix) == 0) unlinkat(dirfd(directory), entry->d_name, 0);
    }
    closedir(directory);
}

// A node may fence itself. The agent then leaves the node's cgroup and its caller's session, so that it survives to finish the job.
static void step_out(void) {
    pid_t child = fork();
    int status = 1;
    if (child > 0) exit(waitpid(child, &status, 0) == child && WIFEXITED(status) ? WEXITSTATUS(status) : 1);
    setsid();
    char path[600];
    snprintf(path, sizeof path, "%s-switch", group);
    mkdir(path, 0755);
    strncat(path, "/cgroup.procs", sizeof path - strlen(path) - 1);
    int file = open(path, O_WRONLY);
    if (file < 0) return;
    if (write(file, "0", 1) != 1) perror(path);
    close(file);
}

static void end_processes(void) {
    char path[600];
    snprintf(path, sizeof path, "%s/cgroup.kill", group);
    int file = open(path, O_WRONLY);
    if (file >= 0) {
        if (write(file, "1", 1) != 1) perror(path);
        close(file);
    }
}

int main(void) {
    read_options();
    if (strcmp(action, "metadata") == 0) return fputs(metadata, stdout) < 0;
    const char *root = getenv("LOCKSTEP_ROOT");
    const char *slash = root ? strrchr(root, '/') : NULL;
    const char *fencer = slash ? slash + 1 : "nobody";
    int is_broken = control("fencing-fails");
    char events[500], mark[700], killing[710];
    snprintf(events, sizeof events, "%s/cgroup.events", group);
    if (strcmp(action, "status") == 0 && !is_broken) return strstr(contents(events), "populated 0") ? 2 : 0;
    if (strcmp(action, "off") != 0 && strcmp(action, "reboot") != 0) return is_broken;

    report("FENCE begins %s by %s (%s)", target, fencer, action);
    if (strcmp(target, fencer) == 0) step_out();
    pause_for(150);
    snprintf(mark, sizeof mark, "%s/fenced/%s", truth, target);
    snprintf(killing, sizeof killing, "%s.killing", mark);
    for (int attempt = 0; attempt < 500 && !is_broken; attempt++) {
        int is_lie = control("fencing-lies");  // Report success without fencing, to test the checks.
        if (!is_lie) end_processes();
        if (!is_lie && attempt == 1) create(killing);  // Asks the harness to thaw a frozen disk, which blocks the kill.
        if (is_lie || strstr(contents(events), "populated 0")) {
            if (!is_lie) {
                forget("active");
                forget("ghost");
                create(mark);
            }
            report("FENCE done %s by %s", target, fencer);
            return 0;
        }
        pause_for(10);
    }
    report("FENCE failed %s by %s", target, fencer);
    return 1;
}
