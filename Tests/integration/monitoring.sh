#!/bin/bash
# Follows docs/how-to/monitoring.md with Debian's Prometheus. Then a node fails, and the alert rules, the dashboard's queries and the
# reference are checked against the metrics that Prometheus has collected.
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need curl prometheus promtool /etc/init.d/prometheus /usr/lib/ocf/resource.d/heartbeat/{Dummy,Stateful}
promtool test rules "$top/Tests/integration/programs/alert-tests.yml" || fail "the unit tests of the alert rules failed"
use_ssh
create_cluster
type_command gamma "rm -rf /var/lib/prometheus/*/*; mkdir /run/prometheus"
succeeds alpha "crm node attribute beta set rack 2 && crm --wait configure load update -" <<END
primitive web ocf:heartbeat:Dummy op monitor interval=10s
location home web inf: alpha
primitive pinned ocf:heartbeat:Dummy
location never pinned -inf: beta
primitive disabled ocf:heartbeat:Dummy
group spare disabled meta target-role=Stopped
primitive db ocf:heartbeat:Stateful
clone db-clone db meta promotable=true clone-max=3
location never-promoted db-clone role=Promoted -inf: beta
END

query() { in_node gamma curl -s --noproxy '*' --data-urlencode "query=$1" http://127.0.0.1:9090/api/v1/query; }
returns() { query "$1" | grep -q '"value"'; }
alerts() { query ALERTS | grep -oP '"alertname":"Lockstep\K\w+' | sort | xargs; }
has_alerts() { [ "$(alerts)" = "$*" ] || ! sleep 0.5; }
# expect_alerts NAME...: waits until exactly these alerts are pending or firing.
expect_alerts() { (wait_for 60 "the alerts $*" has_alerts "$@") || fail "the alerts are: $(query ALERTS)"; }

run_step() { type_command "$1" "${2//interval: 15s/interval: 2s}"; }

happens() {
    case $1 in
    "both are scraped")
        expect_alerts FencingUntested FencingUntested
        wait_for 60 "both targets" returns 'sum(up) == 2'
        ;;
    "the alert fires") expect_alerts FencingUntested FencingUntested ResourceFailed ;;
    *) common_event "$1" ;;
    esac
}

follow_guide docs/how-to/monitoring.md
succeeds beta "pkill -KILL -x lockstepd; sleep 0.5; crm cluster start"
wait_for 60 "the alert for a crash" returns 'ALERTS{alertname="LockstepCrashed"}'
succeeds beta "crm_resource --wait"
machine_off alpha
expect_alerts Crashed FencingUntested NodeFenced NodeOffline NotPromoted ResourceDown ScrapeFailed
"$bin/lockstep" __tables | in_node gamma python3 "$top/Tests/integration/programs/check-metrics.py" "$layer/usr/local/share/lockstep/monitoring" ||
    fail "the monitoring files do not match the metrics"
echo "$count commands of docs/how-to/monitoring.md typed; the alerts and the dashboard's queries work"
