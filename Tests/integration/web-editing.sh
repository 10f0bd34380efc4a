#!/bin/bash
# In Chromium, an operator creates an address and a real Apache server as a group, edits it and undoes the edit. A read-only user cannot.
# Without ACLs, that user then protects a command, and sees why it fails.
# shellcheck source-path=SCRIPTDIR source=web-library.bash
. "$(dirname "$0")/web-library.bash"
need /usr/sbin/apache2 /usr/lib/ocf/resource.d/heartbeat/{apache,nginx}

mkdir "$scratch/site"
echo "the shop" >"$scratch/site/index.html"
cat >"$scratch/apache.conf" <<CONF
ServerRoot /usr/lib/apache2
ServerName shop
Listen 80
PidFile /run/apache.pid
ErrorLog /run/apache.log
LoadModule mpm_event_module modules/mod_mpm_event.so
LoadModule authz_core_module modules/mod_authz_core.so
LoadModule status_module modules/mod_status.so
DocumentRoot $scratch/site
<Location /server-status>
    SetHandler server-status
</Location>
CONF

make_pair
start_web_nodes n1 n2
on n1 configure load update - >/dev/null <<'CRM'
primitive fence stonith:fence_known params pcmk_host_list="n1 n2"
role look read cib
role work read cib write xpath:"//resources" write xpath:"//constraints"
acl_target reader look
acl_target operator work
property enable-acl=true
CRM
on_page enable >/dev/null
browse "$top/Tests/integration/web-editing.py" "$scratch/apache.conf" || fail "the scenario in the browser failed"
echo "an operator created, edited, reverted and deleted resources; a reader could not"
