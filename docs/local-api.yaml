openapi: 3.1.0
info:
  title: Lockstep local API
  version: "1"
  description: |
    The API is HTTP/1.1 on the Unix socket `lockstep.sock` in the node's run directory. That directory is `/run/lockstep`, or
    `run` under the directory given with `--root`.

        curl --unix-socket /run/lockstep/lockstep.sock http://localhost/v1/status

    Root, the daemon's own user and members of the group `haclient` can use the API. All other users get status 403. If the
    cluster option `enable-acl` is true, members of `haclient` get 403 for anything that their ACLs do not allow (see
    docs/how-to/access.md). Root and `hacluster` can act with another user's permissions by sending the header `Lockstep-User: NAME`.

    A client has one minute to finish sending a request, and one minute to read the response. docs/reference/input-limits.md lists the limits
    on the size and cost of a request.
servers:
  - url: http://localhost
paths:
  /v1/status:
    get:
      summary: Get the node's view of current cluster activity that is not recorded in the CIB
      responses:
        "200":
          description: The status
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Status" }
        default: { $ref: "#/components/responses/Error" }
  /v1/network:
    get:
      summary: Get the link matrix (docs/how-to/network-faults.md)
      description: |
        Both lists are empty if the transport has no link matrix. Nodes whose status the client's ACLs hide are left out, and so
        are the paths from and to them.
      responses:
        "200":
          description: The link matrix
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Network" }
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing:
    get:
      summary: List the fencing results that this node has learned of since it joined, oldest first
      responses:
        "200":
          description: The fencing history
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    target: { type: string, description: The node that was to be fenced }
                    action: { type: string, enum: [reboot, "off", "on"] }
                    succeeded: { type: boolean }
                    reason: { type: string, description: Why fencing failed }
                    by: { type: string, description: The node that ran the last fence agent; absent if no agent ran }
                    client: { type: string, description: The client that requested fencing }
                    origin: { type: string, description: The node on which fencing was requested }
                    completed: { type: integer, description: The completion time in seconds since 1970 }
                    devices: { type: array, items: { type: string }, description: The fence devices that were used }
                    was_gone: { type: boolean, description: Whether the target had left the cluster by the time the device responded }
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing/forget:
    post:
      summary: Clear the fencing history on all nodes
      parameters:
        - name: node
          in: query
          description: Clear only the entries for this target node
          schema: { type: string }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/fencing/configuration:
    get:
      summary: Get the CIB, with registered fence devices and levels merged into its configuration
      parameters:
        - { name: only, in: query, description: Return only the fence devices, schema: { enum: [devices] } }
      responses:
        "200":
          description: An `elements` element that contains the `cib` element, or the devices' `primitive` elements
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing/register:
    post:
      summary: Register a fence device or level outside the CIB (root and `hacluster` only). All nodes keep it until the last one stops.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [xml]
              properties:
                xml:
                  type: string
                  description: A `primitive` or `fencing-level` element in CIB syntax. To unregister it, omit its agent or devices.
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cib:
    get:
      summary: Get the CIB, or parts of it
      parameters:
        - name: xpath
          in: query
          description: An XPath 1.0 expression that selects elements. If it is omitted, the whole CIB is returned.
          schema: { type: string }
      responses:
        "200":
          description: The `cib` element. With `xpath`, an `elements` element that contains the matches, if any.
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/cib/changes:
    post:
      summary: Apply a list of CIB edits atomically
      description: |
        The response is sent once every member has applied the change. For a configuration change, every member has also
        written it to disk by then.

        `quorate` reports whether the change is durable. It is true if no node that lacks the change can act for the cluster,
        because the members form a quorate majority or all other nodes are known to be down. If it is false, the change is lost
        if the cluster later continues with the CIB of nodes that are unreachable now (see docs/explanation/cib-durability.md).

        A member that cannot write the change, or needs more than 5 s, is listed in `disk_failures`. The request still succeeds,
        but `quorate` is false. A request that sets a permanent node attribute also gets this response.

        With the header `Lockstep-Durability: required`, a configuration change that may be lost fails with `not-durable`.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Change" }
      responses:
        "200":
          description: The change was applied
          content:
            application/json:
              schema:
                type: object
                required: [version, quorate]
                properties:
                  version: { $ref: "#/components/schemas/Version" }
                  quorate: { type: boolean }
                  warning: { type: string, description: Why the change may be lost; present only then }
                  disk_failures: { $ref: "#/components/schemas/DiskFailures" }
        "409": { $ref: "#/components/responses/Error" }
        "422": { $ref: "#/components/responses/Error" }
        default: { $ref: "#/components/responses/Error" }
  /v1/resources/cleanup:
    post:
      summary: Clear the failures of all resources
      parameters: [{ $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/refresh:
    post:
      summary: Clear the history of all resources, so that they are probed again
      parameters: [{ $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/cleanup:
    post:
      summary: Clear the failures of a resource
      parameters: [{ $ref: "#/components/parameters/Resource" }, { $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/refresh:
    post:
      summary: Clear the history of a resource, so that it is probed again
      parameters: [{ $ref: "#/components/parameters/Resource" }, { $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/fail:
    post:
      summary: Make the cluster treat a resource as failed on a node, even if it is healthy
      parameters:
        - $ref: "#/components/parameters/Resource"
        - { name: node, in: query, required: true, schema: { type: string } }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/reload:
    post:
      summary: Make a service that runs on a node reread its own configuration, and wait for the result
      parameters:
        - $ref: "#/components/parameters/Resource"
        - { name: node, in: query, required: true, schema: { type: string } }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/fence:
    post:
      summary: Fence a node and wait for the result
      parameters:
        - $ref: "#/components/parameters/Node"
        - name: action
          in: query
          schema: { enum: [reboot, "off", "on"], default: reboot }
        - { name: timeout, in: query, description: A timeout in seconds that overrides stonith-timeout, schema: { type: integer } }
        - { name: delay, in: query, description: Seconds to add to the device's own delay; -1 disables all delays, schema: { type: integer } }
        - name: trial
          in: query
          description: Whether this is a fencing test. If it succeeds, the cluster records that the node's devices work.
          schema: { type: boolean, default: false }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/check-device:
    post:
      summary: Query a node's power status through a fence device. This changes nothing, and returns an error that describes any problem.
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - { name: device, in: query, required: true, schema: { type: string } }
        - { name: from, in: query, required: true, description: The member that queries the device, schema: { type: string } }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/tasks:
    post:
      summary: Run a task on a member, and return what it printed as `output`. The tasks serve Lockstep's own commands, and may change between releases.
      parameters: [{ $ref: "#/components/parameters/Node" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [kind]
              properties:
                kind: { type: string, description: "`log` needs read access to the primitives in `arguments`. Users who are restricted by ACLs can run no other task." }
                arguments: { type: array, items: { type: string } }
                input: { type: string }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/confirm-fenced:
    post:
      summary: Confirm manually that a node is down
      parameters: [{ $ref: "#/components/parameters/Node" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/attributes:
    post:
      summary: Set or delete a node attribute
      parameters: [{ $ref: "#/components/parameters/Node" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, value]
              properties:
                name: { type: string }
                value:
                  type: [string, integer, boolean, "null"]
                  description: "`null` deletes the attribute"
                lifetime:
                  enum: [forever, reboot]
                  default: forever
                  description: "`reboot` makes the attribute transient: it is kept in the status section until the node leaves"
                part:
                  enum: [value, delay, both, refresh]
                  default: value
                  description: Which part of the attribute to change. `refresh` writes a dampened value without waiting for its delay. This and the following properties apply only to the lifetime `reboot`.
                delay_ms:
                  type: integer
                  description: |
                    The dampening delay. A new value is written to the CIB once the attribute has been unchanged for this long. If
                    `part` is `value`, the delay is set only for a new attribute.
                private:
                  type: boolean
                  default: false
                  description: If the attribute is new, it is never written to the CIB
                set:
                  type: string
                  description: If the attribute is new, the ID of the CIB attribute set that will contain it
                stranger:
                  type: boolean
                  default: false
                  description: Allows a node that the cluster does not know yet. The node gets the attribute when it joins.
                utilization:
                  type: boolean
                  default: false
                  description: Makes this a utilization attribute, which describes the node's capacity and is written to the CIB immediately
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/attributes:
    get:
      summary: List all transient node attributes, including private and dampened ones that are not in the CIB
      responses:
        "200":
          description: An `elements` element with one `node_state` per node. A deleted attribute may appear with an empty value.
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/nodes/{name}/add:
    post:
      summary: Add a node to corosync.conf on all members atomically (root and `hacluster` only)
      parameters: [{ $ref: "#/components/parameters/Node" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, basis, addresses]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                id: { type: integer, description: The node's nodeid }
                addresses: { type: array, items: { type: string }, description: One address per link }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/remove:
    post:
      summary: Remove a node from corosync.conf on all members atomically (root and `hacluster` only)
      parameters: [{ $ref: "#/components/parameters/Node" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, basis]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                id: { type: integer, description: The node's nodeid }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/addresses:
    post:
      summary: Change a node's addresses on all members atomically (root and `hacluster` only)
      parameters: [{ $ref: "#/components/parameters/Node" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, basis, addresses]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                id: { type: integer, description: The node's nodeid }
                addresses: { type: array, items: { type: string }, description: One address per link }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cluster/name:
    post:
      summary: Change `cluster_name` on all members atomically (root and `hacluster` only)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [basis, name]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                name: { type: string }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cluster/key:
    post:
      summary: Add or replace the cluster key on all members atomically (root and `hacluster` only)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [basis, key]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                key: { type: string, description: 128 to 4096 bytes in hexadecimal }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cluster/witness:
    post:
      summary: Test and configure a witness on both members, or remove it (root and `hacluster` only)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [basis, witness]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                witness:
                  description: "`false` removes the witness"
                  oneOf:
                    - { type: boolean, enum: [false] }
                    - type: object
                      required: [lines, key]
                      properties:
                        lines: { type: array, items: { type: string }, description: The lines of the section }
                        key: { type: string, description: "32 bytes in hexadecimal, or empty for a directory" }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/secrets:
    post:
      summary: Store a parameter value as a secret on all nodes; the CIB refers to it as `lrm://` (root and `hacluster` only)
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [resource, parameter, value]
              properties:
                resource: { type: string }
                parameter: { type: string }
                value: { type: [string, "null"], description: "`null` deletes the secret" }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/secrets/share:
    post:
      summary: Send this node's secrets to the other members, which replace any older values
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/shutdown:
    post:
      summary: Shut down this node cleanly. The response is sent when the shutdown has begun.
      parameters:
        - name: last
          in: query
          schema: { type: boolean, default: false }
          description: Do not exit until the other members that are shutting down have stopped their resources and lock holders.
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/events:
    get:
      summary: Stream cluster events as they occur
      description: |
        The response is an endless stream with one JSON object per line. A client is disconnected if it falls 4096 events
        behind, or if a configuration change removes its permission to read the `status` section.
      responses:
        "200":
          description: The event stream
          content:
            application/x-ndjson:
              schema: { $ref: "#/components/schemas/Event" }
        default: { $ref: "#/components/responses/Error" }
  /v1/ais/{list}:
    get:
      summary: Get this node's copy of the state of the AIS services, as `lockstep ais LIST --output-as json` prints it
      description: |
        All paths below `/v1/ais` also require access to the AIS services (the `uidgid` section of corosync.conf). ACLs do not
        apply to their contents, and they do not accept `Lockstep-User`. See docs/ais/commands.md.
      parameters:
        - name: list
          in: path
          required: true
          schema: { enum: [status, checkpoints, locks, queues, channels, components, members] }
      responses:
        "200":
          description: The list or status
          content:
            application/json: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/ais/locks/{name}:
    parameters: [{ $ref: "#/components/parameters/AISName" }]
    get:
      summary: Get or watch the holders of a lock
      parameters:
        - name: watch
          in: query
          description: |
            Stream one line now, and one whenever the holders change. If this node can no longer know the holders, the stream
            ends with a line that has only `name` and `error`.
          schema: { type: boolean }
      responses:
        "200":
          description: The holders and waiters
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Lock" }
            application/x-ndjson:
              schema: { $ref: "#/components/schemas/Lock" }
        default: { $ref: "#/components/responses/Error" }
    post:
      summary: Take a lock, and hold it until the connection closes
      parameters:
        - { name: shared, in: query, schema: { type: boolean } }
        - { name: wait, in: query, description: Seconds after which the request fails with 409. The default is no limit., schema: { type: number } }
        - { name: label, in: query, description: Text to show in the list of locks, schema: { type: string } }
      responses:
        "200":
          description: |
            A stream that starts when the lock is granted. After `revoked`, the client has 10 seconds to stop using the lock and
            disconnect. After `lost`, or if the stream ends, it no longer has the lock.
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [state]
                properties:
                  state: { enum: [granted, revoked, lost] }
                  token: { type: integer, description: The fencing token }
                  reason: { type: string, description: Why the lock was revoked }
        default: { $ref: "#/components/responses/Error" }
  /v1/ais/checkpoints/{name}:
    parameters: [{ $ref: "#/components/parameters/AISName" }]
    get:
      summary: List up to 1,000 sections of a checkpoint, in the order of their IDs
      parameters:
        - { name: after, in: query, description: The last ID of the previous response, schema: { type: string } }
      responses:
        "200":
          description: The sections
          content:
            application/json:
              schema:
                type: object
                required: [sections, more]
                properties:
                  more: { type: boolean, description: Whether further sections follow }
                  sections:
                    type: array
                    items:
                      type: object
                      required: [id, size, updated]
                      properties:
                        id: { type: string, description: The percent-encoded ID; empty for the default section }
                        size: { type: integer, description: The size in bytes }
                        updated: { type: integer, description: The time of the last write in seconds since 1970 }
                        expires: { type: integer, description: The expiration time in seconds since 1970; absent for never }
        default: { $ref: "#/components/responses/Error" }
    delete:
      summary: Unlink a checkpoint
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/ais/checkpoints/{name}/sections/{id}:
    description: For the default section, which has no ID, use `/v1/ais/checkpoints/{name}/default-section` instead.
    parameters:
      - { $ref: "#/components/parameters/AISName" }
      - { name: id, in: path, required: true, schema: { type: string } }
    get:
      summary: Read a section
      responses:
        "200":
          description: The data
          content:
            application/octet-stream: {}
        default: { $ref: "#/components/responses/Error" }
    put:
      summary: Write a section, and create it and its checkpoint if necessary. The status is 409 if a condition does not hold.
      parameters:
        - { name: if-absent, in: query, description: Write only if the section does not exist, schema: { type: boolean } }
        - { name: if-equal, in: query, description: Write only if the section has exactly this value, schema: { type: string } }
      requestBody:
        content:
          application/octet-stream: {}
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
    delete:
      summary: Delete a section
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
components:
  parameters:
    AISName: { name: name, in: path, required: true, description: Up to 2048 arbitrary bytes, schema: { type: string } }
    Resource: { name: id, in: path, required: true, schema: { type: string } }
    Node: { name: name, in: path, required: true, schema: { type: string } }
    OnNode:
      name: node
      in: query
      description: Limits the request to this node. The default is all nodes.
      schema: { type: string }
  responses:
    Error:
      description: |
        The request was refused or failed. The status code gives the reason:

        - 400: The request is not valid HTTP, or its target cannot be parsed. 417, 431, 501 and 505 are special cases of this.
        - 403: The user does not have permission.
        - 404: The path, resource, node or element does not exist.
        - 405: The path requires a different method.
        - 409: The CIB does not have the expected version, a lock is not available, or a condition for a write does not hold.
        - 413: The request body is too large.
        - 422: The request is invalid, or its result would violate the schema.
        - 500: The operation was attempted and failed.
        - 503: The node has not joined the cluster yet, or is leaving it, or the AIS services are unavailable.
        - 504: The AIS services did not answer. The request may still take effect.
      content:
        application/json:
          schema:
            type: object
            required: [error]
            properties:
              error:
                type: object
                required: [code, message]
                properties:
                  code: { enum: [forbidden, invalid, exists, version-conflict, conflict, not-found, unavailable, not-durable, timeout, failed] }
                  message: { type: string, description: "What went wrong, where (line or element ID), and what was expected" }
    DoneOrError:
      description: Status 200 with an empty object on success, otherwise an error
  schemas:
    Lock:
      type: object
      required: [name]
      properties:
        name: { type: string }
        holders: { $ref: "#/components/schemas/LockUsers" }
        waiters: { $ref: "#/components/schemas/LockUsers" }
        orphans: { $ref: "#/components/schemas/LockUsers" }
        error: { type: string }
    LockUsers:
      type: array
      items:
        type: object
        required: [node, pid, mode]
        properties:
          node: { type: string }
          pid: { type: integer }
          mode: { enum: [shared, exclusive] }
          token: { type: integer, description: The fencing token; absent for a waiter }
          label: { type: string }
    NodeListDigest:
      type: string
      description: A digest of the node list that the change is based on, as computed by `nodeListDigest` in the source code. The request is refused if the current node list differs.
    Version: { type: string, pattern: '^\d+\.\d+\.\d+$', description: admin_epoch.epoch.num_updates }
    Member:
      type: object
      required: [id, name]
      properties:
        id: { type: integer }
        name: { type: string }
    DiskFailures:
      type: array
      description: The members that currently cannot write the CIB to disk. Absent if there are none.
      items:
        type: object
        required: [node, reason]
        properties:
          node: { type: string }
          reason: { type: string }
    NetworkFault:
      type: object
      description: A fault between each of `nodes` and each of `peers`. If the lists are equal, it is between any two of them.
      required: [kind, nodes, peers, links, route, relays, other_links, value]
      properties:
        kind:
          type: string
          enum: [down, one-way, lossy, small-mtu, flapping, slow]
          description: With `one-way`, the packets from `nodes` to `peers` are lost
        nodes: { type: array, items: { type: string } }
        peers: { type: array, items: { type: string } }
        links: { type: array, items: { type: integer } }
        route: { type: string, enum: [unreachable, relay, same-link, other-link], description: How the nodes communicate now }
        relays: { type: array, items: { type: string } }
        other_links: { type: array, items: { type: integer } }
        value:
          type: integer
          description: The loss in percent, the largest packet in bytes, the number of failures, or the round-trip time in milliseconds
        interface_mtu: { type: integer, description: Present if the kind is small-mtu }
    Network:
      type: object
      required: [nodes, paths]
      properties:
        nodes:
          type: array
          items:
            type: object
            properties:
              name: { type: string }
              running: { type: boolean, description: Whether a running node receives packets from it }
        paths:
          type: array
          description: What each running node measures toward each other node. Nodes that run Corosync report nothing.
          items:
            type: object
            properties:
              from: { type: string }
              to: { type: string }
              relay: { type: [string, "null"] }
              links:
                type: array
                items:
                  type: object
                  properties:
                    number: { type: integer }
                    state: { type: string, enum: [up, held, down], description: "A held link answers, but is avoided" }
                    in_use: { type: boolean }
                    receives: { type: boolean, description: Whether packets in the other direction arrive }
                    lossy: { type: boolean, description: Whether so many round trips fail that the link is avoided }
                    loss_percent: { type: integer, description: The loss in this direction }
                    round_trip_us: { type: integer, description: 0 if unknown }
                    mtu: { type: integer, description: The largest IP packet that arrives; 0 if unknown }
                    interface_mtu: { type: integer, description: The largest IP packet that the kernel sends; 0 if unknown }
                    recent_failures: { type: integer }
    Status:
      type: object
      required: [node, phase, members, quorate, controller, activity, pending, cib]
      properties:
        node: { $ref: "#/components/schemas/Member" }
        phase: { enum: [joining, member, leaving] }
        members: { type: array, items: { $ref: "#/components/schemas/Member" } }
        quorate: { type: boolean }
        waits_for_all: { type: boolean, description: Whether the partition has no quorum because it has not yet seen all nodes at the same time (wait_for_all) }
        lacks_device_votes: { type: boolean, description: Whether a quorum device is configured but is not voting for this partition }
        lacks_key: { type: boolean, description: Whether the node sends its packets without a cluster key }
        disk_failures: { $ref: "#/components/schemas/DiskFailures" }
        durable: { type: boolean, description: Whether a configuration change would be durable now; absent while the node is joining }
        unreadable: { type: array, items: { type: string }, description: The nodes that are using a different cluster key }
        disabled_at_boot: { type: array, items: { type: string }, description: The members on which systemd does not start the daemon at boot }
        defects:
          type: object
          description: The members that have crashed or violated an invariant, by node name
          additionalProperties:
            type: object
            properties:
              invariant_violations: { type: integer, description: The number of violations since the daemon started }
              daemon_crash_time: { type: integer, description: "When the daemon last crashed, in seconds since 1970" }
              scheduler_crash_time: { type: integer, description: "When the scheduler last crashed, in seconds since 1970" }
        findings:
          type: object
          description: What each member has found out about its resources and alerts, by node name
          additionalProperties:
            type: array
            items:
              type: object
              properties:
                subject: { type: string, description: The ID of a primitive or alert }
                kind:
                  enum: [unit_missing, unit_enabled, unit_generated_for_boot, not_ready, not_validated, file, link_down, output, health_check_ignored, health_check_never_passed, recovery_delayed, left_running, obstacle, fingerprint, large_files, alert_failed, message_refused, web_certificate, virtual_machine]
                detail: { type: string }
        pacemaker_nodes:
          type: array
          items: { type: string }
          description: The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
        excluded:
          type: object
          additionalProperties: { type: string }
          description: For each reachable node that was excluded from the cluster, the reason and the remedy
        protocol: { type: integer, description: The protocol version that the members use; absent while they negotiate }
        token_ms: { type: integer, description: The effective token timeout. It is absent if Corosync is the messaging layer. }
        pauses:
          type: array
          description: For each node, its longest stall and its longest silence in the last 24 hours, from 200 ms upward
          items:
            type: object
            required: [node, kind, duration_ms, seconds_ago]
            properties:
              node: { type: string }
              kind: { enum: [stall, silence], description: "`stall`: its daemon was not scheduled; `silence`: it did not answer" }
              duration_ms: { type: integer }
              seconds_ago: { type: integer }
        facts:
          type: string
          description: What the DC knows in addition to the CIB, which Lockstep's tools give to the scheduler. Its form may change in any release.
        delayed_restarts:
          type: array
          description: The resources that may not start on a node yet, because they keep failing there
          items:
            type: object
            required: [resource, node, failures, next_attempt_in_ms]
            properties:
              resource: { type: string }
              node: { type: string }
              failures: { type: integer, description: How many times in a row it has failed soon after starting }
              next_attempt_in_ms: { type: integer }
        retries:
          type: object
          description: The milliseconds until the next attempt to start each resource that has failed on every node
          additionalProperties: { type: integer }
        unreleased:
          type: array
          description: The work that absent nodes may still be doing, so that no other node may take it over
          items:
            type: object
            required: [node, kind, resources]
            properties:
              node: { type: string }
              kind: { type: string, enum: [not-fenced, left-running, lock-holders] }
              resources: { type: array, items: { type: string }, description: The resources that were left running }
        outages:
          type: object
          description: >-
            The resources that should run but work on no member. The value is `unknown` if one may be running out of this
            node's reach, and `harmless` for a planned start or move, or a fence device.
          additionalProperties: { type: string, enum: [down, unknown, harmless] }
        duplicate_nodes:
          type: array
          items: { type: string }
          description: The nodes as which a second host has tried to join within the last hour
        late_nodes:
          type: array
          description: The nodes that have been absent since a cold start or since quorum returned, and are not fenced yet
          items:
            type: object
            required: [node, wait_ms]
            properties:
              node: { type: string }
              wait_ms: { type: integer, description: The time that the node has left to join }
        shutdown_waits_for:
          type: string
          enum: [lock-holders, left-running-note, other-nodes]
          description: Present if this node's shutdown is waiting for something other than its resources
        spare_votes:
          type: integer
          description: How many votes can leave before the others lose quorum. Absent without quorum, or with a witness.
        network:
          type: object
          description: Present if the transport has a link matrix
          required: [faults, reporting, links]
          properties:
            faults: { type: array, items: { $ref: "#/components/schemas/NetworkFault" }, description: The most serious first }
            reporting: { type: array, items: { type: string }, description: The running nodes that report their links and can relay }
            links: { type: array, items: { type: integer }, description: The numbers of the configured links }
            resource_counts: { type: array, items: { type: integer }, description: "For each node in `reporting`, how many resources would move if it left" }
        witness:
          type: object
          description: Present if the cluster has a witness (docs/how-to/witness.md)
          required: [standing, problems]
          properties:
            standing: { type: string, enum: [paired, undecided, won, peer-down, peer-assumed-down, lost] }
            problems:
              type: object
              additionalProperties: { type: string }
              description: Why members cannot rely on the witness, by node name
        clocks:
          type: object
          additionalProperties: { type: integer }
          description: For each member whose clock differs from this node's by more than ten seconds, how many seconds it is ahead
        controller: { type: [string, "null"], description: The name of the DC (Designated Controller) }
        activity:
          type: object
          required: [state]
          properties:
            state: { enum: [idle, computing, transition] }
            transition: { type: integer }
            completed: { type: integer }
            actions: { type: integer }
        pending:
          type: array
          items:
            type: object
            required: [operation, node]
            properties:
              operation: { type: string, examples: [web_start_0] }
              node: { type: string }
        fencing:
          description: The nodes that are being fenced or could not be fenced yet. The list is the same on every member.
          type: array
          items:
            type: object
            required: [target, action, seconds, failures]
            properties:
              target: { type: string }
              action: { enum: [reboot, "off", "on"] }
              device: { type: string, description: The fence device in use }
              by: { type: string, description: The node that runs the fence agent }
              seconds: { type: integer, description: Seconds since fencing began or since the last attempt failed }
              next_attempt_in: { type: integer, description: Seconds until the next attempt; absent while an attempt is in progress }
              failures: { type: integer, description: The number of consecutive failed attempts }
              last_failure: { type: string }
        cib: { $ref: "#/components/schemas/Version" }
    Change:
      type: object
      required: [operations]
      properties:
        expected_version:
          description: If present, the edits are applied only if the CIB has this version
          $ref: "#/components/schemas/Version"
        operations:
          type: array
          minItems: 1
          items: { $ref: "#/components/schemas/Edit" }
    Edit:
      type: object
      required: [op]
      description: |
        The operations work as in cibadmin(8). `create`, `modify`, `replace` and `delete` take `xml`, and optionally either
        `section` or `xpath`. `delete` can instead take only `xpath`, optionally with `all`. For `patch`, `xml` is the output of
        crm_diff(8).
      properties:
        op: { enum: [create, modify, replace, delete, patch, erase, bump, upgrade] }
        xml: { type: string }
        section: { type: string, examples: [resources] }
        xpath: { type: string }
        allow_create: { type: boolean, default: false, description: "For `modify` and `replace`: create the element if it does not exist" }
        all: { type: boolean, default: false, description: Delete all elements that `xpath` selects instead of only the first }
        schema: { type: string, description: "For `upgrade`: the target schema. The default is the newest." }
    Event:
      type: object
      required: [time, event]
      properties:
        time: { type: number, description: Seconds since 1970-01-01T00:00:00Z }
        event: { type: string, examples: [node-joined, action-finished, fencing-succeeded] }
      additionalProperties: true
