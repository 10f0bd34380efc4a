// Has the executor run an agent for a resource of its own, and prints all events: executor-session STATE-FILE
// executor-session.txt is what it prints on Pacemaker 2.1.5.
#include <stdio.h>
#include <unistd.h>

#include <crm/lrmd.h>

static lrmd_t *executor;
static const char *state;
static int events;

static void heard(lrmd_event_data_t *event) {
    if (event->type > lrmd_event_exec_complete || g_strcmp0(event->rsc_id, "own")) return;
    events++;
    printf("  heard %s", lrmd_event_type2str(event->type));
    if (event->type == lrmd_event_exec_complete) {
        const char *given = event->params ? g_hash_table_lookup(event->params, "state") : NULL;
        printf(" %s every %u ms: code %d, status %d, label %s, %s parameters", event->op_type, event->interval_ms, event->rc,
               event->op_status, event->user_data, g_strcmp0(given, state) ? "other" : "its");
    }
    puts("");
}

static void await_event(void) {
    for (int before = events; events == before;) g_main_context_iteration(NULL, TRUE);
}

static void order(const char *action, guint interval, enum lrmd_call_options options) {
    int call = executor->cmds->exec(executor, "own", action, "mine", interval, 20000, 0, options,
                                    lrmd_key_value_add(NULL, "state", state));
    printf("%s: %d\n", action, call > 0 ? 1 : call);
    if (call > 0) await_event();
}

int main(int count, char **words) {
    if (count != 2) return 2;
    state = words[1];
    executor = lrmd_api_new();
    lrmd_api_operations_t *ask = executor->cmds;
    if (ask->connect(executor, "session", NULL) != 0) return 3;
    ask->set_callback(executor, heard);

    order("start", 0, 0);
    printf("register: %d\n", ask->register_rsc(executor, "own", "ocf", "pacemaker", "Dummy", 0));
    await_event();
    lrmd_rsc_info_t *info = ask->get_rsc_info(executor, "own", 0);
    if (info) printf("it is %s:%s:%s\n", info->standard, info->provider, info->type);
    order("monitor", 0, 0);
    order("start", 0, lrmd_opt_notify_orig_only);
    printf("its file is %s\n", access(state, F_OK) ? "missing" : "there");

    order("monitor", 200, lrmd_opt_notify_changes_only);
    GList *recurring = NULL;
    ask->get_recurring_ops(executor, "own", 5000, 0, &recurring);
    for (; recurring; recurring = recurring->next) {
        lrmd_op_info_t *operation = recurring->data;
        printf("recurs: %s every %s ms, within %s\n", operation->action, operation->interval_ms_s, operation->timeout_ms_s);
    }
    unlink(state);
    await_event();
    printf("cancel another: %d\n", ask->cancel(executor, "own", "monitor", 300));
    printf("cancel: %d\n", ask->cancel(executor, "own", "monitor", 200));
    await_event();

    order("dance", 0, 0);
    order("stop", 0, 0);
    printf("unregister: %d\n", ask->unregister_rsc(executor, "own", 0));
    await_event();
    printf("it is %s\n", ask->get_rsc_info(executor, "own", 0) ? "known" : "unknown");
    return 0;
}
