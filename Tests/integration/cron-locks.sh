#!/bin/bash
# Follows docs/how-to/cron-locks.md with Debian's cron. It takes over two minutes, because cron starts jobs only once a minute.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need cron
# The nodes must not run the host's jobs. The wrapper records when cron's attempts end.
at_boot="rm -rf /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/*; touch /var/log/report.log"
mv "$layer/usr/local/bin/lockstep" "$layer/usr/local/sbin/lockstep"
find "$layer" -lname '*lockstep' ! -name lockstep -exec ln -sf /usr/local/sbin/lockstep {} \;
install /dev/stdin "$layer/usr/local/bin/lockstep" <<'END'
#!/bin/sh
/usr/local/sbin/lockstep "$@"
echo $? >>/run/lab/attempts
END
create_cluster

both_tried() { [ "$(wc -l <"$scratch/shared/attempts")" -ge 2 ]; }
early_in_minute() { [ "$(date +%-S)" -lt 45 ]; }

happens() {
    local node
    case $1 in
    "cron runs the job once"*)
        forget "$scratch/shared/attempts"
        wait_for 30 "a time at which both nodes start cron in the same minute" early_in_minute
        for node in alpha beta; do succeeds $node ": >/var/log/report.log; cron"; done
        wait_for 100 "cron on both nodes" both_tried
        for node in alpha beta; do typed $node "xargs kill </run/crond.pid; cat /var/log/report.log"; done >"$scratch/runs"
        [ "$(wc -l <"$scratch/runs")" = 1 ] || fail "the job did not run exactly once: $(cat "$scratch/runs")"
        [ "$(sort "$scratch/shared/attempts" | xargs)" = "${1#*statuses }" ] || fail "wrong exit statuses: $(cat "$scratch/shared/attempts")"
        ;;
    *) common_event "$1" ;;
    esac
}

follow_guide docs/how-to/cron-locks.md
succeeds alpha "grep '^0 3 \* \* \* ' /etc/cron.d/report && grep alpha /var/log/report.log"
echo "$count commands of docs/how-to/cron-locks.md typed"
