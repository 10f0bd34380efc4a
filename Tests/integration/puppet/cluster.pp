# The fact "stage" is create, change or shadow. See ../puppet.sh.
$step = $facts['stage']
$score = $step ? { 'create' => '100', default => '200' }
$temporary = $step ? { 'create' => present, default => absent }

# Without these, the module may choose pcs.
Cs_property { provider => crm }
Cs_rsc_defaults { provider => crm }
Cs_primitive { provider => crm }
Cs_group { provider => crm }
Cs_clone { provider => crm }
Cs_location { provider => crm }
Cs_colocation { provider => crm }
Cs_order { provider => crm }

if $step != 'shadow' {
  cs_property { 'stonith-enabled': value => 'false' }
  cs_property { 'cluster-recheck-interval': value => "${score}s" }
  cs_rsc_defaults { 'resource-stickiness': value => $score }
  cs_primitive { ['address', 'web', 'cache']:
    primitive_class => 'ocf',
    provided_by     => 'pacemaker',
    primitive_type  => 'Dummy',
    parameters      => { 'fake' => "two words ${score}" },
    metadata        => { 'migration-threshold' => '3' },
    utilization     => { 'cpu' => '1' },
    operations      => [{ 'monitor' => { 'interval' => '10s', 'timeout' => "${score}s" } }],
  }
  cs_group { 'site': primitives => ['address', 'web'] }
  cs_clone { 'caches': primitive => 'cache', clone_max => '2', interleave => true }
  cs_location { 'home': primitive => 'site', node_name => 'n2', score => 'INFINITY', require => Cs_group['site'] }
  cs_location { 'connected':
    primitive => 'web',
    rules     => [{ 'connected-rule' => { 'score' => $score, 'expression' => [{ 'attribute' => 'pingd', 'operation' => 'defined' }] } }],
    require   => Cs_group['site'],
  }
  cs_colocation { 'together': primitives => ['caches', 'site'], score => $score }
  cs_order { 'sequence': first => 'caches', second => 'site' }

  cs_property { 'batch-limit': ensure => $temporary, value => '9' }
  cs_rsc_defaults { 'priority': ensure => $temporary, value => '1' }
  cs_primitive { 'spare': ensure => $temporary, primitive_class => 'ocf', provided_by => 'pacemaker', primitive_type => 'Dummy' }
  cs_location { 'near': ensure => $temporary, primitive => 'caches', node_name => 'n1', score => '5' }
} else {
  cs_shadow { 'puppet': provider => crm }
  cs_primitive { 'extra': ensure => present, primitive_class => 'ocf', provided_by => 'pacemaker', primitive_type => 'Dummy', cib => 'puppet' }
  cs_location { 'extra-home': primitive => 'extra', node_name => 'n1', score => 'INFINITY', cib => 'puppet' }
  cs_commit { 'puppet': provider => crm }
}

if $step == 'create' {
  # The test nodes have no package manager or init system.
  service { 'corosync': provider => base }
  class { 'corosync':
    cluster_name             => 'lab',
    quorum_members           => ['10.77.0.1', '10.77.0.2'],
    quorum_members_names     => ['n1', 'n2'],
    set_votequorum           => true,
    enable_secauth           => false,
    test_corosync_config     => true,
    package_corosync         => false,
    package_pacemaker        => false,
    package_crmsh            => false,
    package_pcs              => false,
    manage_corosync_service  => false,
    manage_pacemaker_service => false,
    manage_pcsd_service      => false,
  }
}
