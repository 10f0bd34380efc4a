// Asks the scheduler's socket for the transition graph of a file, and prints it: scheduler-session FILE
#include <stdio.h>
#include <stdlib.h>

#include <crm/common/ipc.h>
#include <crm/common/ipc_schedulerd.h>
#include <crm/common/xml.h>

static int status = 1;

static void heard(pcmk_ipc_api_t *api, enum pcmk_ipc_event kind, crm_exit_t code, void *content, void *own) {
    pcmk_schedulerd_api_reply_t *reply = content;
    if (kind != pcmk_ipc_event_reply || code != CRM_EX_OK || reply->reply_type != pcmk_schedulerd_reply_graph) return;
    puts(dump_xml_formatted(reply->data.graph.tgraph));
    status = 0;
}

int main(int count, char **words) {
    pcmk_ipc_api_t *api = NULL;
    char *reference = NULL;
    if (count != 2 || pcmk_new_ipc_api(&api, pcmk_ipc_schedulerd) != pcmk_rc_ok) return 2;
    pcmk_register_ipc_callback(api, heard, NULL);
    if (pcmk_connect_ipc(api, pcmk_ipc_dispatch_poll) != pcmk_rc_ok) return 3;
    if (pcmk_schedulerd_api_graph(api, filename2xml(words[1]), &reference) != pcmk_rc_ok) return 4;
    while (status != 0 && pcmk_poll_ipc(api, 30000) == pcmk_rc_ok) pcmk_dispatch_ipc(api);
    return status;
}
