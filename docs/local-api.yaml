openapi: 3.1.0
info:
  title: Lockstep local API
  version: "1"
  description: |
    HTTP/1.1 on the Unix socket `lockstep.sock` in the run directory of a node (`/run/lockstep`, or `run` below `--root`):

        curl --unix-socket /run/lockstep/lockstep.sock http://localhost/v1/status

    Root, the daemon's own user and the members of group `haclient` may use it; everyone else is answered with 403. With the
    cluster option `enable-acl`, members get what access rules permit them (docs/access.md), and 403 for all else. Root and
    `hacluster` may ask with the rights of another user: header `Lockstep-User: NAME`.
    A request must be complete, and an answer read, within a minute. The limits of its size and work are in docs/access.md.
servers:
  - url: http://localhost
paths:
  /v1/status:
    get:
      summary: What the node knows of the cluster's doings right now, beyond the CIB
      responses:
        "200":
          description: The status
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Status" }
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing:
    get:
      summary: How the fencing of nodes ended, oldest first, as far as the node knows since it came
      responses:
        "200":
          description: The history
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    target: { type: string, description: The node }
                    action: { type: string, enum: [reboot, "off", "on"] }
                    succeeded: { type: boolean }
                    reason: { type: string, description: Why it failed }
                    by: { type: string, description: The node that ran the last agent; absent when none ran }
                    client: { type: string, description: What asked for it }
                    origin: { type: string, description: The node where it was asked for }
                    completed: { type: integer, description: Seconds since 1970 }
                    was_gone: { type: boolean, description: Whether the node was no member any more when the device had answered }
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing/forget:
    post:
      summary: Have all nodes forget these fencings
      parameters:
        - name: node
          in: query
          description: Only those of this node
          schema: { type: string }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/fencing/configuration:
    get:
      summary: The CIB, in whose configuration also stands what was registered for fencing
      responses:
        "200":
          description: An element `elements` with the element `cib`
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/fencing/register:
    post:
      summary: Have all nodes know a fence device or a level that the CIB does not have, until the last of them stops; for root and hacluster
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [xml]
              properties:
                xml:
                  type: string
                  description: A `primitive` or a `fencing-level`, as the CIB would have it; without agent or devices it is forgotten
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cib:
    get:
      summary: The CIB, or parts of it
      parameters:
        - name: xpath
          in: query
          description: An XPath 1.0 expression that selects elements; without it the whole document is the answer
          schema: { type: string }
      responses:
        "200":
          description: The element `cib`; with `xpath`, an element `elements` around what is selected (perhaps nothing)
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/cib/changes:
    post:
      summary: Make edits of the CIB, all or none
      description: |
        The answer comes when the change is in effect on every member; a change of the configuration is then also on the
        disk of every member. `quorate` says whether it lasts: whether no node without it can act for the cluster, since the
        members are a quorate majority, or all others are known to be off. When it is false, the change is lost if the
        cluster goes on from the CIB of nodes that are cut off now (docs/acknowledged.md). A member that cannot write the change,
        or takes more than 5 s, is listed in `disk_failures`; the request still succeeds, with `quorate` false. Setting a
        permanent node attribute is answered in this form too when there are such members.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Change" }
      responses:
        "200":
          description: Done
          content:
            application/json:
              schema:
                type: object
                required: [version, quorate]
                properties:
                  version: { $ref: "#/components/schemas/Version" }
                  quorate: { type: boolean }
                  disk_failures: { $ref: "#/components/schemas/DiskFailures" }
        "409": { $ref: "#/components/responses/Error" }
        "422": { $ref: "#/components/responses/Error" }
        default: { $ref: "#/components/responses/Error" }
  /v1/resources/cleanup:
    post:
      summary: Forget the failures of all resources
      parameters: [{ $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/refresh:
    post:
      summary: Forget all history of all resources, so that everything is probed again
      parameters: [{ $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/cleanup:
    post:
      summary: Forget the failures of a resource
      parameters: [{ $ref: "#/components/parameters/Resource" }, { $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/refresh:
    post:
      summary: Forget all history of a resource, so that it is probed again
      parameters: [{ $ref: "#/components/parameters/Resource" }, { $ref: "#/components/parameters/OnNode" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/resources/{id}/fail:
    post:
      summary: Have the cluster deal with a failure of the resource on a node, though it may be well
      parameters:
        - $ref: "#/components/parameters/Resource"
        - { name: node, in: query, required: true, schema: { type: string } }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/fence:
    post:
      summary: Fence a node, and wait for the outcome
      parameters:
        - $ref: "#/components/parameters/Node"
        - name: action
          in: query
          schema: { enum: [reboot, "off", "on"], default: reboot }
        - { name: timeout, in: query, description: Seconds in the place of stonith-timeout, schema: { type: integer } }
        - { name: delay, in: query, description: Seconds added to the device's own delay; -1 switches all delays off, schema: { type: integer } }
        - name: trial
          in: query
          description: Whether the cluster remembers that the node's devices work, when they do
          schema: { type: boolean, default: false }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/check-device:
    post:
      summary: Have a member ask a fence device how the node stands; changes nothing, and is refused with what is wrong
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - { name: device, in: query, required: true, schema: { type: string } }
        - { name: from, in: query, required: true, description: The member that asks, schema: { type: string } }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/confirm-fenced:
    post:
      summary: Vouch that a node is down
      parameters: [{ $ref: "#/components/parameters/Node" }]
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/attributes:
    post:
      summary: Set or remove an attribute of a node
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
                  description: "`null` removes the attribute"
                lifetime:
                  enum: [forever, reboot]
                  default: forever
                  description: "`reboot`: kept in the status section until the node leaves"
                part:
                  enum: [value, delay, both, refresh]
                  default: value
                  description: What of the attribute changes; `refresh` ends the wait for its delay. This and the rest is for the lifetime `reboot`
                delay_ms:
                  type: integer
                  description: |
                    The CIB tells of a change once nobody has changed the attribute for so long; a change of the value alone sets it
                    only for a new attribute
                private:
                  type: boolean
                  default: false
                  description: A new attribute never enters the CIB
                set:
                  type: string
                  description: The id of the set that holds a new attribute in the CIB
                stranger:
                  type: boolean
                  default: false
                  description: The node may be one that nobody knows yet; it has the attribute once it joins
                utilization:
                  type: boolean
                  default: false
                  description: It says how much the node can bear; the CIB tells of it at once
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/attributes:
    get:
      summary: The attributes that nodes have until they leave, those included that the CIB does not, or not yet, tell of
      responses:
        "200":
          description: An element `elements` with a `node_state` for each node; an attribute that was removed may be there with an empty value
          content:
            application/xml: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/nodes/{name}/add:
    post:
      summary: Have every member take a node into its corosync.conf, or none; for root and `hacluster`, as the next four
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
                id: { type: integer, description: Its nodeid }
                addresses: { type: array, items: { type: string }, description: One for each link }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/remove:
    post:
      summary: Have every member take a node out of its corosync.conf, or none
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
                id: { type: integer, description: Its nodeid }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/nodes/{name}/addresses:
    post:
      summary: Have every member change the addresses of a node, or none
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
                id: { type: integer, description: Its nodeid }
                addresses: { type: array, items: { type: string }, description: One for each link }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/cluster/name:
    post:
      summary: Have every member change `cluster_name`, or none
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
      summary: Have every member take another key, or none
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [basis, key]
              properties:
                basis: { $ref: "#/components/schemas/NodeListDigest" }
                key: { type: string, description: 128 to 4096 bytes in hexadecimal digits }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/secrets:
    post:
      summary: Have every node keep the value of a parameter beside the CIB, where `lrm://` stands for it; for root and `hacluster`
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
                value: { type: [string, "null"], description: "`null` forgets it" }
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/secrets/share:
    post:
      summary: Have the other members take over this node's secrets where theirs are older
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/shutdown:
    post:
      summary: Stop this node cleanly; the answer comes when the shutdown has begun
      responses: { default: { $ref: "#/components/responses/DoneOrError" } }
  /v1/events:
    get:
      summary: The cluster's timeline from now on
      description: |
        A line of JSON an event, without end. A reader that does not read is disconnected after 4096 events, and one that access
        rules no longer permit to read the section `status` after the change of the configuration.
      responses:
        "200":
          description: The stream
          content:
            application/x-ndjson:
              schema: { $ref: "#/components/schemas/Event" }
        default: { $ref: "#/components/responses/Error" }
components:
  parameters:
    Resource: { name: id, in: path, required: true, schema: { type: string } }
    Node: { name: name, in: path, required: true, schema: { type: string } }
    OnNode:
      name: node
      in: query
      description: Only on this node; on all without it
      schema: { type: string }
  responses:
    Error:
      description: |
        Refused or failed: 400 not HTTP, or the target cannot be read (417, 431, 501 and 505 are special cases); 403 the user may not; 404 no such place, resource,
        node or element; 405 another method is needed; 409 the CIB is at another version; 413 the body is too large; 422 the
        request makes no sense, or its result would break the schema; 500 tried and failed; 503 the node is not in the
        cluster yet, or leaves it.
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
                  code: { enum: [forbidden, invalid, exists, version-conflict, not-found, unavailable, failed] }
                  message: { type: string, description: "What, where (line, element id), and what was expected" }
    DoneOrError:
      description: 200 with an empty object when done, else an error
  schemas:
    NodeListDigest:
      type: string
      description: What the node list was when the change was thought of, as `nodeListDigest` in the sources computes it; another one is refused
    Version: { type: string, pattern: '^\d+\.\d+\.\d+$', description: admin_epoch.epoch.num_updates }
    Member:
      type: object
      required: [id, name]
      properties:
        id: { type: integer }
        name: { type: string }
    DiskFailures:
      type: array
      description: Members that cannot write the CIB to disk at present. Absent when there are none.
      items:
        type: object
        required: [node, reason]
        properties:
          node: { type: string }
          reason: { type: string }
    Status:
      type: object
      required: [node, phase, members, quorate, controller, activity, pending, cib]
      properties:
        node: { $ref: "#/components/schemas/Member" }
        phase: { enum: [joining, member, leaving] }
        members: { type: array, items: { $ref: "#/components/schemas/Member" } }
        quorate: { type: boolean }
        waits_for_all: { type: boolean, description: Whether it has no quorum because it has yet to see all nodes at once }
        lacks_device_votes: { type: boolean, description: Whether there is a quorum device whose votes this partition has not }
        disk_failures: { $ref: "#/components/schemas/DiskFailures" }
        unreadable: { type: array, items: { type: string }, description: Nodes that send with another key }
        pacemaker_nodes:
          type: array
          items: { type: string }
          description: Nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started
        excluded:
          type: object
          additionalProperties: { type: string }
          description: By node, why a reachable node was excluded from the cluster and what to do about it
        protocol: { type: integer, description: The protocol version that the members use; absent while they negotiate }
        clocks:
          type: object
          additionalProperties: { type: integer }
          description: By member, how many seconds its clock is ahead of this node's, where that is more than ten
        controller: { type: [string, "null"], description: The name of the designated controller }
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
          description: Nodes that are being fenced, or could not be fenced yet; the same on every member
          type: array
          items:
            type: object
            required: [target, action, seconds, failures]
            properties:
              target: { type: string }
              action: { enum: [reboot, "off", "on"] }
              device: { type: string, description: The device that is called }
              by: { type: string, description: The node that calls it }
              seconds: { type: integer, description: Since the fencing began, or the last attempt failed }
              next_attempt_in: { type: integer, description: Seconds; absent while an attempt is under way }
              failures: { type: integer, description: Failed attempts in a row }
              last_failure: { type: string }
        cib: { $ref: "#/components/schemas/Version" }
    Change:
      type: object
      required: [operations]
      properties:
        expected_version:
          description: When given, the edits are made only if the CIB is at this version
          $ref: "#/components/schemas/Version"
        operations:
          type: array
          minItems: 1
          items: { $ref: "#/components/schemas/Edit" }
    Edit:
      type: object
      required: [op]
      description: |
        As cibadmin(8) makes them. `create`, `modify`, `replace` and `delete` take `xml`, and either `section`, `xpath` or
        neither; `delete` may instead take `xpath` alone, with `all`. `patch` takes what crm_diff(8) writes as `xml`.
      properties:
        op: { enum: [create, modify, replace, delete, patch, erase, bump, upgrade] }
        xml: { type: string }
        section: { type: string, examples: [resources] }
        xpath: { type: string }
        allow_create: { type: boolean, default: false, description: "For `modify` and `replace`: create what is not there" }
        all: { type: boolean, default: false, description: Delete all that `xpath` selects instead of the first }
        schema: { type: string, description: "For `upgrade`: the schema to state, the newest without it" }
    Event:
      type: object
      required: [time, event]
      properties:
        time: { type: number, description: Seconds since 1970-01-01T00:00:00Z }
        event: { type: string, examples: [node-joined, action-finished, fencing-succeeded] }
      additionalProperties: true
