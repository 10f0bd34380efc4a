<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Lockstep witness</short>
  <description>The nodes of two-node Lockstep clusters reach their witness on UDP port 7631.</description>
  <port protocol="udp" port="7631"/>
</service>
