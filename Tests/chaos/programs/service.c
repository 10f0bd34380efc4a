// An OCF resource agent whose resource is only a marker file outside the nodes. It reports a violation if the resource is also active elsewhere,
// or was active on a node that lost power and has neither been fenced nor rebooted.
#include "ground_truth.h"
#include <sys/wait.h>

enum { SUCCESS = 0, FAILURE = 1, UNIMPLEMENTED = 3, NOT_RUNNING = 7, PROMOTED = 8 };

static const char *metadata =
    "<?xml version=\"1.0\"?>\n<resource-agent name=\"Thing\" version=\"1\"><version>1.1</version>"
    "<longdesc lang=\"en\">A service of the chaos test</longdesc><shortdesc lang=\"en\">A service of the chaos test</shortdesc>"
    "<parameters>"
    "<parameter name=\"duration\"><longdesc lang=\"en\">How long a start takes, about, in ms; a stop takes half of it</longdesc>"
    "<shortdesc lang=\"en\">Duration of a start</shortdesc><content type=\"integer\" default=\"100\"/></parameter>"
    "<parameter name=\"copies\"><longdesc lang=\"en\">one: it may run on one node; many: on all; promoted: and be promoted on one"
    "</longdesc><shortdesc lang=\"en\">Where it may run</shortdesc><content type=\"string\" default=\"one\"/></parameter></parameters>"
    "<actions><action name=\"start\" timeout=\"20s\"/><action name=\"stop\" timeout=\"20s\"/><action name=\"promote\" timeout=\"20s\"/>"
    "<action name=\"demote\" timeout=\"20s\"/><action name=\"monitor\" timeout=\"20s\" interval=\"5s\"/>"
    "<action name=\"meta-data\" timeout=\"5s\"/></actions></resource-agent>\n";

static char node[64], service[128], mark[900], promotion_mark[920];

static const char *value_of(const char *name, const char *otherwise) {
    const char *value = getenv(name);
    return value && *value ? value : otherwise;
}

// Reports any other node on which the resource, or its promoted instance (`suffix`), is active.
static void look_elsewhere(const char *moment, const char *suffix) {
    for (int number = 1; number <= 9; number++) {
        char other[8], path[900];
        snprintf(other, sizeof other, "n%d", number);
        if (strcmp(other, node) == 0) continue;
        snprintf(path, sizeof path, "%s/active/%s%s@%s", truth, service, suffix, other);
        if (exists(path)) report("VIOLATION %s%s %s on %s while it is active on %s", service, suffix, moment, node, other);
        snprintf(path, sizeof path, "%s/ghost/%s%s@%s", truth, service, suffix, other);
        if (exists(path)) report("VIOLATION %s%s %s on %s before %s was fenced", service, suffix, moment, node, other);
    }
}

static void prefer_promotion(void) {
    const char *score = strcmp(node, "n1") == 0 ? "20" : "10";
    pid_t child = fork();
    if (child == 0) {
        int nowhere = open("/dev/null", O_RDWR);
        dup2(nowhere, 1);
        dup2(nowhere, 2);
        execlp("crm_attribute", "crm_attribute", "--promotion", "--update", score, (char *)0);
        _exit(1);
    }
    int status;
    waitpid(child, &status, 0);
}

static int monitor(const char *copies, int is_unlucky) {
    int result = !exists(mark) ? NOT_RUNNING : is_unlucky ? FAILURE : exists(promotion_mark) ? PROMOTED : SUCCESS;
    int is_probe = strcmp(value_of("OCF_RESKEY_CRM_meta_interval", "0"), "0") == 0;
    if (is_probe || (result != SUCCESS && result != PROMOTED)) report("%s %s monitor: %d", node, service, result);
    // A promotion score is lost when the daemon restarts, so a probe that finds the resource sets it again, as real agents do.
    if (is_probe && (result == SUCCESS || result == PROMOTED) && strcmp(copies, "promoted") == 0) prefer_promotion();
    return result;
}

static int start(int duration, const char *copies, int is_unlucky) {
    report("%s %s start", node, service);
    if (exists(mark)) return SUCCESS;
    int is_alone = strcmp(copies, "one") == 0;
    if (is_alone) look_elsewhere("starts", "");
    pause_for(duration / 2 + (int)(random() % (duration + 1)));
    if (is_unlucky) {
        report("%s %s start failed", node, service);
        return FAILURE;
    }
    if (create(mark) != 0) return FAILURE;
    // Check after creating the marker, so that of two simultaneous starts at least one sees the other.
    if (is_alone) look_elsewhere("is up", "");
    report("%s %s up", node, service);
    if (strcmp(copies, "promoted") == 0) prefer_promotion();
    return SUCCESS;
}

static int stop(int duration) {
    report("%s %s stop", node, service);
    pause_for(duration / 4 + (int)(random() % (duration / 2 + 1)));
    char name[200];
    snprintf(name, sizeof name, "stop-fails-%s", service);
    if (control(name)) {
        report("%s %s stop failed", node, service);
        return FAILURE;
    }
    unlink(promotion_mark);
    if (unlink(mark) == 0) report("%s %s down", node, service);
    return SUCCESS;
}

static int promote(int duration) {
    pause_for(duration / 2);
    if (create(promotion_mark) != 0) return FAILURE;
    look_elsewhere("is promoted", ".promoted");
    report("%s %s.promoted up", node, service);
    return SUCCESS;
}

static int demote(int duration) {
    pause_for(duration / 4);
    if (unlink(promotion_mark) == 0) report("%s %s.promoted down", node, service);
    return SUCCESS;
}

int main(int count, char **words) {
    const char *action = count > 1 ? words[1] : "";
    if (strcmp(action, "meta-data") == 0) return fputs(metadata, stdout) < 0;
    // A node's directory is named after the node and is inside the ground truth directory.
    snprintf(truth, sizeof truth, "%s", value_of("LOCKSTEP_ROOT", "/nowhere/none"));
    char *slash = strrchr(truth, '/');
    snprintf(node, sizeof node, "%s", slash + 1);
    *slash = 0;
    snprintf(service, sizeof service, "%s", value_of("OCF_RESOURCE_INSTANCE", "unnamed"));
    service[strcspn(service, ":")] = 0;
    snprintf(mark, sizeof mark, "%s/active/%s@%s", truth, service, node);
    snprintf(promotion_mark, sizeof promotion_mark, "%s/active/%s.promoted@%s", truth, service, node);
    srandom((unsigned)(seconds_now() * 1e6) ^ (unsigned)getpid() << 8);
    int duration = atoi(value_of("OCF_RESKEY_duration", "100"));
    int is_unlucky = random() % 1000 < control("failures-in-1000");

    const char *copies = value_of("OCF_RESKEY_copies", "one");
    if (strcmp(action, "monitor") == 0) return monitor(copies, is_unlucky);
    if (strcmp(action, "start") == 0) return start(duration, copies, is_unlucky);
    if (strcmp(action, "stop") == 0) return stop(duration);
    if (strcmp(action, "promote") == 0) return promote(duration);
    if (strcmp(action, "demote") == 0) return demote(duration);
    if (strcmp(action, "notify") == 0 || strcmp(action, "validate-all") == 0) return SUCCESS;
    return UNIMPLEMENTED;
}
