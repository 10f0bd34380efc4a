"""Debian's unmodified resource agents with their real software, configured as their manuals suggest."""
import glob
import os
from dataclasses import dataclass, field

from harness.lab import SERVICE_ADDRESS

PG_BIN = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
MARIADB_DATA = next(iter(glob.glob("/var/lib/mariadb")), "/var/lib/mysql")
# See docs/development/workarounds.md.
SQUID = os.path.realpath("/usr/sbin/squid")
MONITOR = "op monitor interval=5s"
ADDRESS = f"primitive address ocf:heartbeat:IPaddr2 params ip={SERVICE_ADDRESS} cidr_netmask=24 {MONITOR}\n"


@dataclass(frozen=True)
class Database:
    """`write` runs on the client, and succeeds if it has stored the number $1. `read` runs on a host, and prints the numbers that it has."""
    write: str
    read: str


@dataclass(frozen=True)
class Workload:
    """What one pair runs. All its servers follow the service address."""
    configuration: str
    # The command name and the TCP port of each server.
    servers: dict
    files: dict = field(default_factory=dict)
    # Shell commands for each host in turn, in which $number is 1 or 2.
    prepare: str = ":"
    database: Database = None
    # What an administrator runs on the standby if the workload has not recovered by itself.
    repair: str = ":"
    # The server that cannot start while /run/lab/broken exists.
    fragile: str = None


def _replicated(agent, interval=5):
    """Without the stickiness, a MariaDB replica that has just started would take over from a healthy primary."""
    return ADDRESS.strip() + f""" meta resource-stickiness=10000
        primitive db {agent} op monitor interval={interval}s role=Promoted op monitor interval={interval + 1}s role=Unpromoted
        clone dbs db meta promotable=true notify=true
        colocation with-primary inf: address dbs:Promoted
        order primary-first Mandatory: dbs:promote address:start"""


WEB = Workload(
    ADDRESS + f"""
        primitive route ocf:heartbeat:Route params destination=192.0.2.0/24 device=eth1 source={SERVICE_ADDRESS} {MONITOR}
        primitive data ocf:heartbeat:Filesystem params device=/run/lab/data directory=/var/local/data fstype=none options=bind {MONITOR}
        primitive link ocf:heartbeat:symlink params link=/var/local/app target=/var/local/data {MONITOR}
        primitive apache ocf:heartbeat:apache params configfile=/etc/apache.conf httpd=/usr/sbin/apache2 {MONITOR}
        primitive nginx ocf:heartbeat:nginx params configfile=/etc/nginx/nginx.conf httpd=/usr/sbin/nginx port=81 {MONITOR}
        primitive exporter ocf:heartbeat:anything params binfile=/usr/local/bin/exporter logfile=/var/local/app/log/exporter {MONITOR}
        group site address route data link apache nginx exporter
        primitive ping ocf:pacemaker:ping params host_list=10.77.1.100 attempts=1 dampen=1s {MONITOR}
        primitive cable ocf:heartbeat:ethmonitor params interface=eth1 {MONITOR}
        clone pings ping
        clone cables cable
        location connected site rule -inf: not_defined pingd or pingd lt 1 or ethmonitor-eth1 ne 1""",
    {"apache2": 80, "nginx": 81, "socat": 82},
    {"/etc/nginx/nginx.conf": "pid /run/nginx.pid;\nerror_log /var/log/nginx.log;\nevents {\n}\nhttp {\nserver {\nlisten 81;\nreturn 200;\n}\n}\n",
     "/etc/apache.conf": "ServerRoot /usr/lib/apache2\nServerName localhost\nListen 80\nPidFile /run/apache.pid\nErrorLog /var/log/apache.log\n"
     + "".join(f"LoadModule {name}_module modules/mod_{name}.so\n" for name in ("mpm_event", "authz_core", "status"))
     + "DocumentRoot /var/local/app\n<Location /server-status>\nSetHandler server-status\n</Location>\n",
     "/usr/local/bin/exporter": "#!/bin/sh\n[ -e /run/lab/broken ] || exec socat TCP-LISTEN:82,fork,reuseaddr PIPE\n"},
    "mkdir -p /var/local/data /run/lab/data/log; chmod +x /usr/local/bin/exporter",
    # The workers of a crashed server may still hold its port.
    repair="pkill -KILL -x 'apache2|nginx'", fragile="socat")

INFRASTRUCTURE = Workload(
    ADDRESS + f"""
        primitive named ocf:heartbeat:named params named_user=bind {MONITOR}
        primitive slapd ocf:heartbeat:slapd params config=/etc/ldap/slapd.d user=openldap group=openldap {MONITOR}
        primitive squid ocf:heartbeat:Squid params squid_exe={SQUID} squid_conf=/etc/squid/squid.conf \
            squid_pidfile=/run/squid.pid squid_port=3128 {MONITOR}
        primitive rsyncd ocf:heartbeat:rsyncd params binpath=/usr/bin/rsync {MONITOR}
    """ + "".join(f"colocation {name}-with-address inf: {name} address\norder {name}-after-address Mandatory: address {name}\n"
                  for name in ("named", "slapd", "squid", "rsyncd")),
    {"named": 53, "slapd": 389, os.path.basename(SQUID): 3128, "rsync": 873},
    {"/etc/squid/squid.conf": "http_port 3128\nshutdown_lifetime 0 seconds\npinger_enable off\ndns_nameservers 127.0.0.1\nmax_filedescriptors 1024\n",
     "/etc/rsyncd.conf": "pid file = /run/rsyncd.pid\n[local]\npath = /var/local\n",
     # The agent's monitor asks for localhost, which newer packages no longer serve.
     "/etc/bind/named.conf": 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; };\n'
                             'zone "localhost" { type primary; file "/etc/bind/localhost"; };\n',
     "/etc/bind/localhost": "$TTL 1h\n@ SOA localhost. root.localhost. 1 1h 1h 1w 1h\n@ NS localhost.\n@ A 127.0.0.1\n"},
    # See docs/development/workarounds.md.
    repair="pgrep -x rsync || rm -f /run/rsyncd.pid")

MARIADB_USERS = """set sql_log_bin=0;
grant all on *.* to repl@'%' identified by 'example';
grant all on *.* to repl@localhost identified by 'example';
create database if not exists shop;
create table if not exists shop.orders (id int);
grant insert on shop.* to shop@'%' identified by 'example';
"""


def _mariadb(parameters, interval):
    return Workload(
        _replicated(f"ocf:heartbeat:mysql params datadir={MARIADB_DATA} replication_user=repl replication_passwd=example "
                    f"test_user=repl test_passwd=example {parameters}", interval),
        {"mariadbd": 3306},
        {"/etc/mysql/users.sql": MARIADB_USERS,
         "/etc/mysql/mariadb.conf.d/90-pair.cnf": "[mysqld]\nlog_bin=binlog\nrelay_log=relay\nbind-address=0.0.0.0\ninit_file=/etc/mysql/users.sql\n"},
        "echo server_id=$number >>/etc/mysql/mariadb.conf.d/90-pair.cnf; install -d -o mysql /var/log/mysql",
        Database(f'mariadb --skip-ssl -h {SERVICE_ADDRESS} -u shop -pexample -e "insert into shop.orders values ($1)"',
                 "mariadb -Ne 'select id from shop.orders'"),
        # A replica waits a minute before it reconnects, and is writable and does not replicate after mysqld_safe has restarted it.
        "mariadb -e 'set global read_only=1; stop slave; start slave'")


REDIS = Workload(
    _replicated("ocf:heartbeat:redis"),
    {"redis-server": 6379},
    {"/etc/redis/redis.conf": "protected-mode no\ndir /var/lib/redis\nappendonly yes\nrepl-diskless-sync-delay 0\n"},
    database=Database(f"redis-cli -e -h {SERVICE_ADDRESS} sadd orders $1", "redis-cli smembers orders"))

AS_POSTGRES = f"runuser -u postgres -- {PG_BIN}"
PGSQL = Workload(
    _replicated(f"ocf:heartbeat:pgsql params pgctl={PG_BIN}/pg_ctl psql={PG_BIN}/psql pgdata=/var/local/pg rep_mode=sync node_list='n1 n2' "
                f"master_ip={SERVICE_ADDRESS} restore_command=false tmpdir=/var/local/pg-agent xlog_check_count=1"),
    {"postgres": 5432},
    {"/etc/tmpfiles.d/pg.conf": "d /run/postgresql 2775 postgres postgres\n",
     # Without this, the agent does not work with Pacemaker 2.1.5; see docs/development/workarounds.md.
     "/etc/wrapper": '#!/bin/sh\nif [ "$1" = -p ]; then shift; set -- --promotion "$@"; fi\nexec /usr/libexec/crm_attribute "$@"\n'},
    f"""if [ $number = 1 ]; then
        install -d -o postgres /run/lab/pg; {AS_POSTGRES}/initdb --no-sync /run/lab/pg
        echo 'create table orders (id int)' | {AS_POSTGRES}/postgres --single -D /run/lab/pg postgres
        printf '%s\\n' "listen_addresses='*'" wal_keep_size=256MB wal_retrieve_retry_interval=1s wal_sender_timeout=10s >>/run/lab/pg/postgresql.conf
        printf 'host %s all 10.77.0.0/16 trust\\n' all replication >>/run/lab/pg/pg_hba.conf
    fi
    cp -a /run/lab/pg /var/local/
    command -v lockstepd || {{ mv /usr/sbin/crm_attribute /usr/libexec/; install /etc/wrapper /usr/sbin/crm_attribute; }}""",
    Database(f'{PG_BIN}/psql -h {SERVICE_ADDRESS} -U postgres -c "insert into orders values ($1)"', f"{AS_POSTGRES}/psql -Atc 'table orders'"),
    # The agent refuses to start a former primary until it has been copied again.
    f"""pgrep -x postgres || {{
        rm -rf /var/local/new; install -d -m 700 -o postgres /var/local/new
        {AS_POSTGRES}/pg_basebackup -h {SERVICE_ADDRESS} -c fast --no-sync -D /var/local/new && rm -r /var/local/pg && mv /var/local/new /var/local/pg
        rm -f /var/local/pg-agent/PGSQL.lock
    }}""")

WORKLOADS = {
    "web": WEB, "infrastructure": INFRASTRUCTURE, "mariadb": _mariadb("binary=/usr/sbin/mariadbd", 5),
    # On either stack, a monitor that happens to fall into a restart by mysqld_safe costs the replica rows. The long interval rules that out.
    "mariadb-safe": _mariadb("", 600), "redis": REDIS, "pgsql": PGSQL}
