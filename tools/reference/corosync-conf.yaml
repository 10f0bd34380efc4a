# The sections of corosync.conf, with "DEFAULT | MEANING" for each key. corosync_conf.py compares the names with the parser's, and
# Tests/integration/reference.sh compares the numeric defaults of the totem section with those of a running node.
totem:
  about: Membership and messaging. This section is required. See [failure detection](../explanation/failure-detection.md) before you change a timeout. Most timeouts must be at least 30 ms.
  keys:
    version: required | The version of the file format
    cluster_name: none | The name of the cluster. To change it, use `crm cluster rename`.
    cluster_uuid: none | An identifier that only pcs uses
    config_version: 0 | The revision of this file, which keeps a node with an outdated file from joining
    transport: knet | The network transport. Only knet supports encryption and several links.
    ip_version: ipv6-4; ipv4 with udp | The address families to which host names are resolved, in order
    link_mode: passive | Whether packets use the best link (passive), all links (active), or each in turn (rr)
    secauth: yes if there is a key | Whether packets are encrypted and authenticated. Corosync's default is no.
    crypto_cipher: aes256 with `secauth` | The cipher that encrypts packets
    crypto_hash: sha256 with `secauth` | The hash that authenticates packets
    crypto_model: automatic | The cryptographic library. The packets are the same with either.
    keyfile: /etc/corosync/authkey | The file that contains the cluster key
    key: none | The cluster key itself, instead of `keyfile`
    token: 3000 ms | The token timeout. If a node is silent for this long, the others begin to form a new membership.
    token_coefficient: 650 ms | The time added to the token timeout for each node beyond the second
    token_warning: 75 % | The share of the token timeout after which a late token is logged; 0 disables the warning
    token_retransmit: derived from `token` | The milliseconds after which the token is sent again
    token_retransmits_before_loss_const: 4 | The number of retransmissions from which `token_retransmit` is derived
    hold: derived from `token_retransmit` | The milliseconds for which an idle ring delays the token on each rotation
    cancel_token_hold_on_retransmit: no | Whether the token is passed on without delay while messages await retransmission
    seqno_unchanged_const: 30 | The token rotations without a message after which the ring counts as idle
    join: 50 ms | The time between join messages while a membership forms
    send_join: 0 ms | The maximum random delay before a join message
    consensus: 1.2 × the token timeout | The milliseconds for which the nodes try to agree on a membership. A node that stays silent for this long is treated as failed.
    merge: 200 ms | The time between the messages that discover other partitions
    downcheck: 1000 ms | The time between checks of a failed network interface
    fail_recv_const: 2500 | The token rotations for which a node may lack a message before a new ring is formed
    miss_count_const: 5 | The token rotations for which a node lacks a message before it requests a retransmission
    heartbeat_failures_allowed: 0 | The missed heartbeats after which a node is treated as failed; 0 disables heartbeats
    max_network_delay: 50 ms | The network delay that is added to the heartbeat timeout
    window_size: 50 | The maximum number of messages from all nodes in one token rotation
    max_messages: 17 | The maximum number of messages from one node in one token rotation
    netmtu: depends on the transport | The maximum size of a Totem packet, in bytes
    block_unlisted_ips: yes | Whether packets from addresses outside the nodelist are dropped
    ip_dscp: 0 | The DSCP value of the packets, for networks that prioritize traffic
    clear_node_high_bit: no | With udp and udpu, whether node IDs that are derived from addresses have their top bit cleared
    knet_mtu: 0 | A fixed MTU in bytes; 0 means path MTU discovery
    knet_pmtud_interval: 30 s | The time between path MTU discoveries
    knet_compression_model: none | The compression algorithm
    knet_compression_threshold: 0 | The size in bytes above which packets are compressed; 0 means the default of knet
    knet_compression_level: 0 | The level that is passed to the compression library
totem.interface:
  about: Optional settings for one link. To add a second link, use [`crm corosync link`](commands.md#corosync-link).
  keys:
    linknumber: 0 | The link to which this section applies
    ringnumber: 0 | The legacy name of `linknumber`
    mcastport: 5405 + the link number | The port of the link, with any transport
    knet_link_priority: 1 | In passive mode, the connected link with the highest priority is used
    knet_ping_interval: derived from `token` | The milliseconds between pings
    knet_ping_timeout: derived from `token` | The milliseconds without a reply after which the link is down
    knet_ping_precision: 2048 | The number of pings over which the latency is averaged
    knet_pong_count: 2 | The number of replies after which the link is up
    knet_transport: udp | The protocol of the link
    mcastaddr: derived from `cluster_name` | With the udp transport, the IPv4 multicast address
    broadcast: no | With the udp transport, yes selects broadcast instead of multicast
    ttl: 1 | With the udp transport, the time to live of multicast packets
totem.interface.member:
  about: Ignored. The nodes are taken from the nodelist.
nodelist:
  about: The nodes of the cluster. This section is required. To change it, see [cluster lifecycle](../how-to/cluster-lifecycle.md).
  keys: {}
nodelist.node:
  about: One section for each node. All nodes must have addresses on the same links.
  keys:
    name: from the first address, or the host name | The name of the node
    nodeid: required with knet | A unique number. With udp and udpu, the default is derived from the IPv4 address.
    ring0_addr: none | The address or host name on link 0. `ring1_addr` to `ring7_addr` are for further links. At least one is required.
    quorum_votes: 1 | The votes of the node
quorum:
  about: When a partition has quorum.
  keys:
    provider: none | Enables quorum. Without it, every partition is quorate.
    expected_votes: the sum of all votes | The total of which a partition needs more than half
    two_node: no | Whether one of two nodes keeps quorum alone. Fencing must then prevent split brain.
    wait_for_all: as `two_node` | Whether a starting cluster has no quorum until all nodes have joined
    auto_tie_breaker: no | Whether one partition keeps quorum in an even split
    auto_tie_breaker_node: lowest | The node whose partition wins an even split (lowest, highest, or a list of node IDs)
    last_man_standing: no | Whether a quorate partition lowers the expected votes after it has lost nodes. Use it with `wait_for_all`.
    last_man_standing_window: 10000 ms | The time before `last_man_standing` lowers the expected votes
    allow_downscale: no | Whether a node that leaves cleanly lowers the expected votes
    expected_votes_tracking: no | Whether the highest expected votes are remembered across restarts
quorum.device:
  about: A [quorum device](../how-to/quorum-device.md).
  keys:
    model: none | Set this to net to enable the device
    votes: the number of nodes minus 1 | The votes of the device
    timeout: 10000 ms | The time without a poll from corosync-qdevice after which the device is lost
    sync_timeout: 30000 ms | How long to wait for the device's vote after a membership change
    master_wins: none | Ignored, because corosync-qdevice sets it at run time
quorum.device.net:
  about: The connection to corosync-qnetd. corosync-qdevice reads this section; see corosync-qdevice(8).
  keys:
    host: required | The host that runs corosync-qnetd
    port: 5403 | Its TCP port
    algorithm: required | How a partition is chosen (ffsplit or lms)
    tie_breaker: lowest | The node whose partition wins a tie (lowest, highest, or a node ID)
    keep_active_partition_tie_breaker: on | With ffsplit, whether the partition that was quorate wins a tie
    tls: on | Whether the connection uses TLS (on, off or required)
    connect_timeout: derived from the device's timeouts | The milliseconds that connecting may take
    force_ip_version: 0 | The IP version to use (4 or 6); 0 means either
quorum.device.heuristics:
  about: Commands that test a node's health. corosync-qdevice reads this section.
  keys:
    mode: off | Whether the commands run at startup and on membership changes (sync), also regularly (on), or never (off)
    exec_NAME: none | A command that must succeed. Each command has its own NAME.
    timeout: half of the device's `timeout` | The milliseconds that the commands may take
    sync_timeout: half of the device's `sync_timeout` | The same, during a membership change
    interval: three times the device's `timeout` | The milliseconds between regular runs
witness:
  about: A [witness](../how-to/witness.md) for two nodes. `crm fencing setup witness` writes this section. Corosync does not have it.
  keys:
    address: none | The host that runs the witness server
    port: 7631 | Its UDP port
    directory: none | A directory that both nodes mount from a third host, instead of `address`
    id: required | The name of this cluster's record on the witness
    watchdog_device: /dev/watchdog | The watchdog of each node
    watchdog_timeout: the token timeout, rounded up | The timeout of the watchdog in seconds
lockstep:
  about: Settings of the daemon that Corosync does not have.
  keys:
    node: detected | The name of the local node, if its addresses and host name do not identify it
    ocf_root: /usr/lib/ocf | The directory that contains `resource.d`
    fence_agents: /usr/sbin | The directories of fence agents, separated by colons
    group: haclient | The group whose members may use the local API
    messaging: built-in | Whether lockstepd or a Corosync daemon provides membership, quorum and messaging
    resource_manager: lockstep | With none, lockstepd manages no resources, so that Pacemaker can run on top of it
    member_timeout: 30000 ms | How long a reachable node's resource manager may be unresponsive before the node is treated as failed
    panic_action: as `PCMK_panic_action`, or reboot | How a node resets itself if it learns that it was fenced and `fencing-reaction` is panic
logging:
  about: Where the daemon logs, and how much.
  keys:
    to_logfile: yes | Whether to log to a file. Corosync's default is no.
    logfile: /var/log/lockstep/lockstep.log | The log file
    logfile_priority: info | The lowest priority that is written to the file
    to_syslog: yes; no with `--root` | Whether to log to syslog
    syslog_facility: daemon | The syslog facility
    syslog_priority: info | The lowest priority that is sent to syslog
    to_stderr: yes | Whether to log to standard error
    debug: off | Whether to log debug messages
    timestamp: hires | Whether lines have timestamps; hires adds fractions of a second
    fileline: no | Ignored, because log lines have no source locations
    function_name: no | Ignored, because log lines have no source locations
    blackbox: no | Ignored, because Lockstep has no flight recorder
logging.logger_subsys:
  about: Corosync's settings for one subsystem.
  keys:
    subsys: required | The name of the subsystem
    debug: off | Enables debug messages, for all subsystems
logging.logging_daemon:
  about: Corosync's settings for one daemon.
  keys:
    name: required | The section applies only if this is corosync
    subsys: none | The name of a subsystem
    debug: off | Enables debug messages, for all subsystems
uidgid:
  about: Lets a user or group use the messaging layer and the AIS services. The section may be repeated, or be in a file in `/etc/corosync/uidgid.d`.
  keys:
    uid: none | The name or ID of a user
    gid: none | The name or ID of a group
system:
  about: How the daemon uses the operating system.
  keys:
    sched_rr: yes | Whether the messaging thread uses real-time scheduling
    priority: max | The priority of the messaging thread
    qb_ipc_type: native | Ignored, because clients always use shared memory
resources:
  about: The node's watchdog. This section has nothing to do with cluster resources. See [fencing](../how-to/fencing.md).
  keys:
    watchdog_device: off | The watchdog that resets the node if the daemon hangs
    watchdog_timeout: 6 s | The timeout of the watchdog. A value outside 2 to 120 is ignored with a warning.
    watchdog_fencing: no | Whether the watchdog also resets a node that loses quorum, so that the others can count it as fenced
resources.system:
  about: Monitors that can make the watchdog reset an overloaded node.
  keys: {}
resources.system.memory_used:
  about: The percentage of memory and swap in use.
  keys: &monitor
    max: none | The value above which the monitor fails
    poll_period: 3000 ms | The time between readings. A value outside 500 to 120000 is ignored with a warning.
    recovery: none | With watchdog, a failure of the monitor resets the node
resources.system.load_15min:
  about: The load average of the last 15 minutes.
  keys: *monitor
nozzle:
  about: Ignored with a warning. Lockstep does not create virtual network interfaces.
qb:
  about: Ignored with a warning. The IPC type is not configurable.
