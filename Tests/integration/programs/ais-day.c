/* For test_soak.py: uses a channel and a queue of the given name, and exits without closing them or reading what they hold. */
#include "../ais-clients/check.h"

#include <saEvt.h>
#include <saMsg.h>

#define OK(...) EXPECT(SA_AIS_OK, __VA_ARGS__)

int main(int count, char **arguments) {
    static char data[20000];
    SaNameT name;
    name.length = snprintf((char *)name.value, sizeof name.value, "%s", arguments[count - 1]);

    SaEvtHandleT events;
    SaEvtChannelHandleT channel;
    SaEvtEventHandleT event;
    SaEvtEventIdT id;
    OK(saEvtInitialize(&events, NULL, &(SaVersionT){'B', 3, 0}));
    OK(saEvtChannelOpen(events, &name, SA_EVT_CHANNEL_PUBLISHER | SA_EVT_CHANNEL_CREATE, SA_TIME_END, &channel));
    OK(saEvtEventAllocate(channel, &event));
    OK(saEvtEventAttributesSet(event, NULL, 0, SA_TIME_ONE_HOUR, &name));
    OK(saEvtEventPublish(event, data, sizeof data, &id));
    OK(saEvtChannelUnlink(events, &name));

    SaMsgHandleT messages;
    SaMsgQueueHandleT queue;
    SaMsgQueueCreationAttributesT attributes = {0, {sizeof data, 0, 0, 0}, 0};
    OK(saMsgInitialize(&messages, NULL, &(SaVersionT){'B', 3, 0}));
    OK(saMsgQueueOpen(messages, &name, &attributes, SA_MSG_QUEUE_CREATE, SA_TIME_END, &queue));
    OK(saMsgMessageSend(messages, &name, &(SaMsgMessageT){.size = sizeof data, .data = data}, SA_TIME_END));
    return check_summary();
}
