openapi: 3.1.0
info:
  title: Weir HTTP API
  version: "1"
  description: |
    Full nodes and light nodes serve this API, by default on port 9348. Every node serves its OpenAPI
    description at `/v1/openapi.yaml`.

    Errors are JSON objects with an SQLSTATE. A 4xx status means that the caller must change something, and a 5xx
    status that it should try again or use another node. Routes that are not marked as open need
    `Authorization: Bearer TOKEN` or a client certificate, except on a development node. The token for a light node is its password.

    Later releases may add members to any JSON object.
security: [{ token: [] }, {}]
tags:
  - name: Queries
  - name: Changefeeds
  - name: Writes
  - name: Applications
  - name: Verification
  - name: Node
paths:
  /v1/query:
    post:
      tags: [Queries]
      operationId: query
      summary: Runs one read-only statement.
      description: |
        The result is JSON with up to 100,000 rows, whose values are in PostgreSQL's text format.

        With `Accept: application/vnd.apache.arrow.stream`, it is an Arrow IPC stream of any length that fits the node's
        memory limit for queries. The schema's metadata has `weir.height`, `weir.rows` (the number of rows) and
        `weir.notices` (a JSON array). If an error occurs after the first record batch, the node sends an incomplete
        Arrow message that contains the error as JSON, and aborts the response.

        `EXPLAIN`, `SHOW` and queries over the system catalogs return up to 100,000 rows in either format.
        The tables of members and votes can be read without authentication.
      parameters:
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
        - { name: roles, in: query, description: "Add `roles` to a JSON result.", schema: { type: boolean } }
      requestBody: { $ref: "#/components/requestBodies/Query" }
      responses:
        "200":
          description: The rows.
          content:
            application/json: { schema: { $ref: "#/components/schemas/Result" } }
            application/vnd.apache.arrow.stream: {}
        default: { $ref: "#/components/responses/Error" }
  /v1/prove:
    post:
      tags: [Queries]
      operationId: prove
      summary: Returns a proof file for the result of one query.
      description: |
        The file states the query with each parameter replaced by a literal, such as `('7'::integer)`.
        A light node verifies the file before it returns it. Status 429 means that the caller has asked for too many attested answers.
      parameters:
        - name: form
          in: query
          description: "`self-contained`, the default, has all rows that the query reads, and `attested` only the answer. For a file to be handed on, use `auto`, which is attested unless those rows are public. `with-failed-rows` is self-contained, and may also have private failed rows that the query excludes."
          schema: { type: string, enum: [self-contained, attested, auto, with-failed-rows] }
        - name: alone
          in: query
          description: In a private database, do not wait for the signatures of the other members. Verifiers accept such a file only on request.
          schema: { type: boolean }
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      requestBody: { $ref: "#/components/requestBodies/Query" }
      responses:
        "200": { $ref: "#/components/responses/Proof" }
        default: { $ref: "#/components/responses/Error" }
  /v1/why:
    post:
      tags: [Queries]
      operationId: why
      summary: Returns the input rows behind the rows of a materialized view that a query selects.
      description: |
        The caller needs `SELECT` on the view and on everything that it depends on.
        A light node fetches a proof, and returns only what that proves.
      parameters:
        - { name: proof, in: query, description: Add a proof file from which a verifier recomputes the rows., schema: { type: boolean } }
        - { name: complete, in: query, description: Add a proof file that also shows that no input row is missing., schema: { type: boolean } }
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      requestBody: { $ref: "#/components/requestBodies/Query" }
      responses:
        "200":
          description: The rows and their inputs.
          content: { application/json: { schema: { $ref: "#/components/schemas/Lineage" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/relations:
    get:
      tags: [Queries]
      operationId: listRelations
      summary: Lists all relations, with their definitions and statistics.
      parameters:
        - { name: brief, in: query, description: Any value omits the definitions., schema: { type: string } }
      responses:
        "200":
          description: The relations, sorted by name.
          content: { application/json: { schema: { $ref: "#/components/schemas/Relations" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/definitions:
    get:
      tags: [Applications]
      operationId: getDefinitions
      summary: Returns the SQL of the objects in some schemas. Full nodes only.
      parameters:
        - { name: schema, in: query, description: "Their names, separated by commas; by default all.", schema: { type: string } }
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
      responses:
        "200":
          description: The definitions.
          content: { application/json: { schema: { $ref: "#/components/schemas/Definitions" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/outdated:
    get:
      tags: [Applications]
      operationId: getOutdated
      summary: Lists the views whose results a correction of a later protocol version can change. Full nodes only.
      description: It changes nothing.
      parameters:
        - { name: version, in: query, description: "The protocol version; by default that of the network.", schema: { type: integer } }
        - { name: role, in: query, description: "The role that would replace the views; by default that of the caller, or else the node's organisation.", schema: { type: string } }
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
      responses:
        "200":
          description: The views, and the functions through which a correction reaches them.
          content: { application/json: { schema: { $ref: "#/components/schemas/Outdated" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/plan:
    post:
      tags: [Applications]
      operationId: plan
      summary: Returns the statements that would make the network equal to a folder of SQL. Full nodes only.
      description: It changes nothing.
      parameters:
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
      requestBody:
        required: true
        description: At most 8 MiB.
        content: { application/json: { schema: { $ref: "#/components/schemas/Application" } } }
      responses:
        "200":
          description: The plan.
          content: { application/json: { schema: { $ref: "#/components/schemas/Plan" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/preview:
    post:
      tags: [Applications]
      operationId: preview
      summary: Returns the rows and totals that a change would alter. Full nodes only.
      description: It changes nothing. The caller must be able to read all that the change reads.
      parameters:
        - $ref: "#/components/parameters/max_lag"
        - $ref: "#/components/parameters/linearizable"
      requestBody:
        required: true
        description: At most 8 MiB.
        content: { application/json: { schema: { $ref: "#/components/schemas/PreviewRequest" } } }
      responses:
        "200":
          description: The preview.
          content: { application/json: { schema: { $ref: "#/components/schemas/Preview" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/changes:
    get:
      tags: [Changefeeds]
      operationId: followChanges
      summary: Streams the changes of a relation or a query.
      description: |
        Give exactly one of `relation` and `query`. The response consists of server-sent events named `changes`,
        `warning` and `error`; the last event of a height has that height as its `id`. With
        `Accept: application/x-ndjson`, each event is one line of JSON.
      security: [{ token: [] }, { ticket: [] }, {}]
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/params"
        - $ref: "#/components/parameters/max_lag"
        - name: snapshot
          in: query
          description: Start with all existing rows.
          schema: { type: string, enum: ["1", "0", "true", "false"] }
        - $ref: "#/components/parameters/after"
        - { name: upto, in: query, description: Stop after this block., schema: { $ref: "#/components/schemas/Count" } }
        - { name: columns, in: query, description: "With `all`, end when the relation gains a column.", schema: { type: string } }
        - { name: select, in: query, description: "The columns to send, as a JSON array of names. Default: all.", schema: { type: string } }
        - $ref: "#/components/parameters/Last-Event-ID"
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      responses:
        "200":
          description: The events. The first lists the columns.
          content:
            text/event-stream: {}
            application/x-ndjson: { schema: { $ref: "#/components/schemas/Changes" } }
        "204": { description: "`Last-Event-ID` equals `upto`, so the changefeed is complete." }
        default: { $ref: "#/components/responses/Error" }
  /v1/tickets:
    post:
      tags: [Changefeeds]
      operationId: issueTicket
      summary: Exchanges a bearer token for a ticket to one changefeed.
      description: |
        A browser's `EventSource` cannot set headers, so it passes the ticket as `GET /v1/changes?ticket=...`, with the
        same `relation`, or `query` and `params`. The ticket opens that changefeed on this node for 60 seconds. An open
        changefeed continues until the token expires or is revoked. A caller without a token gets a ticket that grants
        nothing.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/params"
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      responses:
        "200":
          description: The ticket.
          content: { application/json: { schema: { $ref: "#/components/schemas/Ticket" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/signin:
    get:
      tags: [Node]
      operationId: describeSignIn
      summary: Returns the sign-in page of the node's OpenID provider. Full nodes only.
      security: []
      responses:
        "200":
          description: An object with `authorization_url`, or an empty one if the node has no provider.
          content: { application/json: { schema: { type: object } } }
        default: { $ref: "#/components/responses/Error" }
    post:
      tags: [Node]
      operationId: signIn
      summary: Exchanges an authorization code or a refresh token for an ID token. Full nodes only.
      description: The body has `code`, `code_verifier`, `nonce` and `redirect_uri`, or else `refresh_token`.
      security: []
      requestBody:
        required: true
        content: { application/json: { schema: { type: object } } }
      responses:
        "200":
          description: An object with `token`, `refresh_token`, `expires_in`, `name` and `role`.
          content: { application/json: { schema: { type: object } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/events:
    get:
      tags: [Changefeeds]
      operationId: followBlocks
      summary: Streams one event for each committed block.
      description: |
        The events are named `block`, and their `id` is the height. An `error` event ends the stream. A light node sends
        only the blocks whose headers it has verified.
      security: []
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/Last-Event-ID"
      responses:
        "200":
          description: Server-sent events, whose data is a [Block](#block).
          content: { text/event-stream: {} }
        default: { $ref: "#/components/responses/Error" }
  /v1/tx:
    post:
      tags: [Writes]
      operationId: submit
      summary: Submits a signed transaction, and waits until its block is committed.
      description: Status 504 means that the outcome is unknown. Sending the same bytes again is always safe.
      security: []
      requestBody:
        description: The transaction, of at most 4 MiB.
        required: true
        content: { application/octet-stream: { schema: { $ref: "#/components/schemas/Binary" } } }
      responses:
        "200":
          description: The transaction is committed.
          content: { application/json: { schema: { $ref: "#/components/schemas/Receipt" } } }
        "422":
          description: The transaction is rejected, and has changed nothing. With code 40 the node is overloaded, and `Retry-After` says when to send it again.
          content:
            application/json:
              schema: { anyOf: [{ $ref: "#/components/schemas/Receipt" }, { $ref: "#/components/schemas/Error" }] }
        default: { $ref: "#/components/responses/Error" }
  /v1/call:
    post:
      tags: [Writes]
      operationId: call
      summary: Submits a signed call of a procedure, and returns its outcome.
      description: |
        Sending the same bytes again is always safe, and repeats the outcome. Status 504 means that it is not known yet, and 410 that
        this node no longer has the block. With status 422, no block has executed the call; if the code is 11, none ever will.
        A light node returns only outcomes whose proofs it has verified.
        A full node also takes a signed request for an attested answer, once, and returns that answer as `proof`.
      security: []
      parameters:
        - { name: proof, in: query, description: Adds a proof file., schema: { type: boolean } }
      requestBody:
        description: A transaction whose only statement begins with `/* weir:outcome */` and a space.
        required: true
        content: { application/octet-stream: { schema: { $ref: "#/components/schemas/Binary" } } }
      responses:
        "200":
          description: A block has applied or rejected the call.
          content: { application/json: { schema: { $ref: "#/components/schemas/Outcome" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/relation:
    get:
      tags: [Writes]
      operationId: getRelation
      summary: Returns what a writer needs to encode rows for a relation.
      parameters:
        - { name: name, in: query, required: true, description: The relation., schema: { $ref: "#/components/schemas/Name" } }
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      responses:
        "200":
          description: The relation.
          content: { application/json: { schema: { $ref: "#/components/schemas/Relation" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/lane:
    get:
      tags: [Writes]
      operationId: getLane
      summary: Returns the position at which a producer continues.
      description: The caller must be the producer's role, an organisation, or a role that can read all rows of the relation (otherwise 403).
      parameters:
        - { name: role, in: query, required: true, description: The role that signs., schema: { type: string, minLength: 1 } }
        - { name: writer, in: query, required: true, description: The producer's name., schema: { type: string, minLength: 1 } }
        - { name: relation, in: query, required: true, description: The stream or table., schema: { $ref: "#/components/schemas/Name" } }
        - $ref: "#/components/parameters/search_path"
        - $ref: "#/components/parameters/search_path_of"
      responses:
        "200":
          description: The lane. One that was never used has `last_seq` 0.
          content: { application/json: { schema: { $ref: "#/components/schemas/Lane" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/genesis:
    get:
      tags: [Verification]
      operationId: getGenesis
      summary: Returns the genesis file, byte for byte.
      description: Compare its hash with one from an independent source before you trust it.
      security: []
      responses:
        "200": { description: The file., content: { application/json: { schema: { type: object } } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/apphash:
    get:
      tags: [Verification]
      operationId: getAppHash
      summary: Returns the hash of the state after a block.
      security: []
      parameters: [{ $ref: "#/components/parameters/height" }]
      responses:
        "200":
          description: The hash.
          content: { application/json: { schema: { $ref: "#/components/schemas/AppHash" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/consistency:
    get:
      tags: [Verification]
      operationId: proveConsistency
      summary: Proves that the log of a stream extends what it was at an earlier height.
      parameters:
        - { name: stream, in: query, required: true, description: The stream., schema: { $ref: "#/components/schemas/Name" } }
        - { name: from, in: query, required: true, description: The earlier height., schema: { $ref: "#/components/schemas/Height" } }
      responses:
        "200": { $ref: "#/components/responses/Proof" }
        default: { $ref: "#/components/responses/Error" }
  /v1/above:
    get:
      tags: [Verification]
      operationId: linkHeader
      summary: Returns the headers that link an older proof file to a trust root.
      security: []
      parameters:
        - { name: height, in: query, required: true, description: The height of the file's header., schema: { $ref: "#/components/schemas/Height" } }
        - { name: trust, in: query, description: "The height of the trusted header. Default: genesis.", schema: { $ref: "#/components/schemas/Height" } }
      responses:
        "200": { $ref: "#/components/responses/Proof" }
        default: { $ref: "#/components/responses/Error" }
  /v1/way:
    get:
      tags: [Verification]
      operationId: getHeaderChain
      summary: Returns a chain of signed headers from a trust root. Full nodes only.
      description: The node waits up to 5 seconds for a future header, and then responds with status 504.
      security: []
      parameters:
        - { name: height, in: query, description: "The height of the last header. Default: the newest.", schema: { $ref: "#/components/schemas/Count" } }
        - { name: trust, in: query, description: "The height of the trusted header. Default: genesis.", schema: { $ref: "#/components/schemas/Count" } }
      responses:
        "200": { description: "The chain, as the specification of ranges defines it.", content: { application/octet-stream: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/cosignatures:
    get:
      tags: [Verification]
      operationId: getCosignatures
      summary: Proves that witnesses have cosigned a header. Full nodes only.
      description: The node waits up to 8 seconds for its witnesses.
      security: []
      parameters:
        - { name: height, in: query, required: true, description: The height of the header., schema: { $ref: "#/components/schemas/Count" } }
      responses:
        "200": { description: A C2SP tlog-proof., content: { text/plain: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/header-log:
    get:
      tags: [Verification]
      operationId: getHeaderLog
      summary: Returns the root hash over the node's own headers. Full nodes only.
      security: []
      parameters:
        - { name: from, in: query, required: true, description: "The first height of the chain, or of the node's log.", schema: { $ref: "#/components/schemas/Count" } }
        - { name: height, in: query, required: true, description: The last height., schema: { $ref: "#/components/schemas/Count" } }
      responses:
        "200": { description: A C2SP checkpoint without signatures., content: { text/plain: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/ranges:
    post:
      tags: [Verification]
      operationId: proveRanges
      summary: Returns ranges of rows with their proofs. Full nodes only.
      requestBody:
        description: A request of at most 1 MiB, as the specification of ranges defines it.
        required: true
        content: { application/octet-stream: { schema: { $ref: "#/components/schemas/Binary" } } }
      responses:
        "200": { description: The ranges., content: { application/octet-stream: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/link:
    post:
      tags: [Verification]
      operationId: proveLink
      summary: Returns the next rows of a relation for a linked network, with their proofs. Full nodes only.
      requestBody:
        description: The position of the link in JSON, as the specification of links defines it.
        required: true
        content: { application/octet-stream: { schema: { $ref: "#/components/schemas/Binary" } } }
      responses:
        "200": { description: The message., content: { application/octet-stream: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/headers:
    get:
      tags: [Verification]
      operationId: getHeader
      summary: Returns a signed header for a node that joins the network. Full nodes only.
      security: []
      parameters: [{ $ref: "#/components/parameters/height" }]
      responses:
        "200":
          description: The header.
          content: { application/json: { schema: { $ref: "#/components/schemas/Header" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/report:
    post:
      tags: [Verification]
      operationId: reportConflict
      summary: Submits two conflicting headers as evidence of misbehaviour.
      security: []
      requestBody:
        description: The file that a light node has written, of at most 8 MiB.
        required: true
        content: { application/octet-stream: { schema: { $ref: "#/components/schemas/Binary" } } }
      responses:
        "200":
          description: The evidence is accepted.
          content: { application/json: { schema: { $ref: "#/components/schemas/Reported" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/status:
    get:
      tags: [Node]
      operationId: getStatus
      summary: Returns the identity and progress of the node.
      security: []
      responses:
        "200":
          description: The status. A light node leaves zero what only a full node knows.
          content: { application/json: { schema: { $ref: "#/components/schemas/Status" } } }
        default: { $ref: "#/components/responses/Error" }
  /v1/network:
    get:
      tags: [Node]
      operationId: getNetwork
      summary: Returns the validators, and whether blocks are being committed.
      security: []
      responses:
        "200":
          description: The network as this node sees it.
          content: { application/json: { schema: { $ref: "#/components/schemas/Network" } } }
        default: { $ref: "#/components/responses/Error" }
  /livez:
    get:
      tags: [Node]
      operationId: live
      summary: Fails if the node is stuck while its peers advance. Full nodes only.
      security: []
      responses:
        "200": { description: "`ok`", content: { text/plain: {} } }
        "503": { description: The problem., content: { text/plain: {} } }
        default: { $ref: "#/components/responses/Error" }
  /readyz:
    get:
      tags: [Node]
      operationId: ready
      summary: Succeeds if the node has caught up and blocks are being committed. Full nodes only.
      security: []
      responses:
        "200": { description: "`ok`", content: { text/plain: {} } }
        "503": { description: The problem., content: { text/plain: {} } }
        default: { $ref: "#/components/responses/Error" }
  /v1/openapi.yaml:
    get:
      tags: [Node]
      operationId: getOpenAPI
      summary: Returns the OpenAPI description of this API.
      security: []
      responses:
        "200": { description: The description., content: { application/yaml: {} } }
        default: { $ref: "#/components/responses/Error" }
  /:
    get:
      tags: [Node]
      operationId: getConsole
      summary: Returns the page of the web console.
      security: []
      responses:
        "200": { description: The page., content: { text/html: {} } }
        "304": { description: The cached page is current. }
        default: { $ref: "#/components/responses/Error" }
  /console/{file}:
    get:
      tags: [Node]
      operationId: getConsoleFile
      summary: Returns a file of the console or of the proof verifier.
      security: []
      parameters:
        - { name: file, in: path, required: true, description: "Its path, which may contain slashes.", schema: { type: string } }
      responses:
        "200": { description: The file., content: { "*/*": {} } }
        "302": { description: The page itself is at `/`. }
        "304": { description: The cached file is current. }
        default: { $ref: "#/components/responses/Error" }
components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: A token from `weir token create`. }
    ticket: { type: apiKey, in: query, name: ticket, description: A ticket from `POST /v1/tickets`. }
  parameters:
    max_lag:
      { name: max_lag, in: query, description: "Fail with status 503 if the node lags by more than this. `0` accepts stale rows.", schema: { type: string, examples: [10min] } }
    linearizable:
      { name: linearizable, in: query, description: See every write that was acknowledged before the request., schema: { type: boolean } }
    search_path:
      { name: search_path, in: query, description: "The schemas in which unqualified names are looked up, as for `SET search_path`. Default: that of the node's organisation, then `public`.", schema: { type: string, examples: ["shop, public"] } }
    search_path_of:
      { name: search_path_of, in: query, description: "Use the default search path of this role, as its signed statements do.", schema: { type: string, examples: [weir] } }
    height:
      { name: height, in: query, description: "The block. Default: the newest.", schema: { $ref: "#/components/schemas/Height" } }
    relation: { name: relation, in: query, description: The relation to follow., schema: { type: string, examples: [orders] } }
    query: { name: query, in: query, description: The query to follow., schema: { type: string } }
    params:
      { name: params, in: query, description: "The values of the query's parameters, as a JSON array.", schema: { type: string, examples: ['[7, "north"]'] } }
    after: { name: after, in: query, description: Resume after this block., schema: { $ref: "#/components/schemas/Count" } }
    Last-Event-ID:
      { name: Last-Event-ID, in: header, description: "Resume after this block, whatever the URL says.", schema: { $ref: "#/components/schemas/Count" } }
  requestBodies:
    Query:
      description: The statement, of at most 1 MiB with its parameters.
      required: true
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Query" }
          example: { sql: "SELECT $1::integer + 1 AS answer", params: [41] }
  responses:
    Proof: { description: The proof., content: { application/vnd.weir.evidence: {} } }
    Error:
      description: |
        | status | meaning |
        |---|---|
        | 400 | The request is malformed |
        | 401 | The token or ticket is missing, unknown or expired |
        | 403 | The token, the role or the page's origin does not allow the request |
        | 404 | The route, relation or height does not exist |
        | 405 | The route does not take this method |
        | 410 | The node no longer has the requested blocks |
        | 413 | The request is too long |
        | 421 | The `Host` header does not name this node |
        | 422 | The statement or transaction is rejected; see its SQLSTATE |
        | 500 | The node has failed; see its log |
        | 503 | The node is busy or lags; try again |
        | 504 | The request has timed out |
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  schemas:
    Binary: { type: string, format: binary, minLength: 1 }
    Count: { type: integer, format: int64, minimum: 0 }
    Height: { type: integer, format: int64, minimum: 1 }
    Hex: { type: string, pattern: "^([0-9a-f]{2})*$", description: Bytes in hexadecimal. }
    Name: { type: string, minLength: 1, description: "A name as in SQL, optionally with its schema.", examples: [orders] }
    Row: { type: array, items: { type: [string, "null"] }, description: "One value for each column, in PostgreSQL's text format. A `char(n)` has no trailing spaces." }
    Query:
      type: object
      required: [sql]
      properties:
        sql: { type: string, description: "One statement, which may refer to `$1`, `$2` and so on." }
        params: { type: [array, "null"], items: { type: [string, number, boolean, "null"] }, description: "Their types are inferred from the statement. Strings are in PostgreSQL's text format, and numbers keep every digit." }
    Result:
      type: object
      required: [columns, rows, height]
      properties:
        columns: { type: array, items: { $ref: "#/components/schemas/Column" } }
        rows: { type: array, items: { $ref: "#/components/schemas/Row" } }
        height: { type: integer, description: "The block as of which the rows were read." }
        notices: { type: array, items: { type: string }, description: "Warnings, such as those about failed rows of views, and the messages of `RAISE`." }
        linearizable: { type: boolean, description: "Confirms that the read was linearizable." }
        roles: { type: array, items: { type: string }, description: "For each column, as the plan and all views below it show: `key`; `sum`, `max` or `min` if its values combine so; `value` for an aggregate that does not; `window` for the end of overlapping windows, across which nothing may be added; otherwise empty." }
    Lineage:
      type: object
      required: [height, rows]
      properties:
        height: { type: integer, description: "The block as of which the rows were read." }
        rows: { type: array, items: { $ref: "#/components/schemas/LineageRow" }, description: "In preorder: the inputs of a row follow it." }
        notices: { type: array, items: { type: string }, description: "Warnings, such as those about expired rows." }
        checked: { type: array, items: { type: string }, description: "What a light node has verified." }
        proof: { type: string, contentEncoding: base64, description: "The proof file, if one was asked for." }
    LineageRow:
      type: object
      required: [depth, relation, kind, columns, values, count]
      properties:
        depth: { type: integer, description: "0 for a selected row, and one more for each input." }
        relation: { type: string }
        kind: { type: string, enum: [view, stream, table] }
        columns: { type: array, items: { type: string } }
        values: { $ref: "#/components/schemas/Row" }
        count: { type: integer, description: "How often the relation has this row." }
        repeated: { type: boolean, description: "The inputs of this row follow its first occurrence instead." }
        producer: { type: string, description: "Of a stream's row, like the remaining fields." }
        signing_key: { $ref: "#/components/schemas/Hex" }
        offset: { type: integer }
        height: { type: integer }
    Definitions:
      type: object
      required: [height, objects]
      properties:
        height: { type: integer, description: "The block as of which they were read." }
        objects: { type: array, items: { $ref: "#/components/schemas/Definition" }, description: "In the order of their creation." }
        omitted: { type: array, items: { type: string }, description: "The objects that a folder cannot define." }
    Definition:
      type: object
      required: [schema, name, kind, sql]
      properties:
        schema: { type: string }
        name: { type: string, description: "Without schema, quotes or parameters." }
        kind: { type: string, description: "As SQL names it." }
        sql: { type: string, description: "The statements that create it, with its indexes, policies and privileges." }
    Outdated:
      type: object
      required: [height, objects]
      properties:
        height: { type: integer, description: "The block as of which they were read." }
        objects: { type: array, items: { $ref: "#/components/schemas/OutdatedObject" }, description: "Each after those that it uses." }
        closed: { type: array, items: { $ref: "#/components/schemas/ClosedObject" }, description: "The objects that lose readers in the upgrade to that version." }
        incomplete: { type: array, items: { type: string }, description: "The views with failed rows, on which that upgrade sets on_error = 'warn'." }
        unlinked: { type: array, items: { type: string }, description: The tables whose foreign keys to joint tables that upgrade drops. }
    ClosedObject:
      type: object
      required: [name, owner, roles, anonymous]
      properties:
        name: { type: string, description: "As a statement writes it." }
        owner: { type: string }
        roles: { type: array, items: { type: string }, description: "Those that can read it now, but not afterwards." }
        anonymous: { type: boolean, description: "Whether clients without a role lose it too." }
        sql: { type: string, description: "Grants it to all roles that can read it now. Absent if no role loses it." }
    OutdatedObject:
      type: object
      required: [name, kind, owner, sql]
      properties:
        name: { type: string, description: "As a statement writes it." }
        kind: { type: string, description: "As SQL names it." }
        owner: { type: string }
        sql: { type: string, description: "Replaces the object by its own text." }
        obstacle: { type: string, description: "Why that needs a decision or another signer. Absent if the role can run it without loss." }
    Application:
      type: object
      properties:
        files: { type: array, items: { $ref: "#/components/schemas/SourceFile" }, description: "The definitions." }
        renames: { $ref: "#/components/schemas/SourceFile", description: "The renames that lead to the names in the files." }
        schemas: { type: array, items: { type: string }, description: "Those to make equal to the files; by default, all in which the files define anything." }
        role: { type: string, description: "The role that would apply the plan; by default that of the caller, or else the node's organisation." }
    SourceFile:
      type: object
      required: [path, text]
      properties:
        path: { type: string, description: "For error messages." }
        text: { type: string }
    Plan:
      type: object
      required: [height, schemas, role, statements, blocks, from, next, to]
      properties:
        height: { type: integer, description: "The block as of which it was made." }
        schemas: { type: array, items: { type: string }, description: "Those that it has compared." }
        role: { type: string, description: "Runs the statements. With approvals, it is the joint role for which they are proposed." }
        statements: { type: array, items: { $ref: "#/components/schemas/PlannedStatement" }, description: "Those that are not deferred form one transaction." }
        affected: { type: array, items: { $ref: "#/components/schemas/Affected" }, description: "Views, links and feeds." }
        approvals: { type: array, items: { $ref: "#/components/schemas/Approval" }, description: "All of them are needed." }
        unsettled: { type: array, items: { type: string }, description: "The views whose new query, from an earlier change, has yet to take effect." }
        cancels: { type: array, items: { $ref: "#/components/schemas/Lapse" }, description: "The proposals that the statements would make lapse." }
        public: { type: array, items: { $ref: "#/components/schemas/PublicAccess" }, description: "What every role can read or call in the schemas, once they equal the files." }
        blocks: { type: integer, description: "An estimate of how long the statements and their backfills take." }
        from: { type: string, description: "A digest of the present definitions." }
        next: { type: string, description: "A digest of the definitions after the statements that are not deferred." }
        to: { type: string, description: "A digest of the definitions in the files." }
    PlannedStatement:
      type: object
      required: [sql, object]
      properties:
        sql: { type: string }
        object: { type: string, description: "The name of what it changes." }
        deferred: { type: boolean, description: "It must wait for another transaction, and has not been tried." }
        rebuilds: { type: array, items: { $ref: "#/components/schemas/Rebuild" }, description: "What it computes or checks." }
        loses: { type: string, description: "What cannot be restored afterwards." }
    PublicAccess:
      type: object
      required: [name, privilege]
      properties:
        name: { type: string, description: "Of a relation or a sequence, or of a routine with its argument types." }
        privilege: { type: string, description: "`SELECT` or `EXECUTE`." }
        columns: { type: array, items: { type: string }, description: "Set if only these can be read." }
        definer: { type: boolean, description: "The routine runs with its owner's privileges." }
    Rebuild:
      type: object
      required: [name, rows]
      properties:
        name: { type: string, description: "Of a relation or an index." }
        rows: { type: integer, description: "An estimate of the rows to read." }
    Affected:
      type: object
      required: [kind, name, owner, effect]
      properties:
        kind: { type: string, description: "`view`, `link`, or `feed` for all that follows the relation: changefeeds, sinks, exports and the links of other networks." }
        name: { type: string }
        owner: { type: string }
        effect: { type: string }
        stops: { type: boolean, description: "It cannot continue." }
    Approval:
      type: object
      required: [party]
      properties:
        party: { type: string, description: "An organisation, a joint role or the network." }
        members: { type: array, items: { type: string }, description: "Of a joint role." }
        needed: { type: integer, description: "How many of them must approve." }
    PreviewRequest:
      type: object
      allOf: [{ $ref: "#/components/schemas/Application" }]
      properties:
        proposal: { type: integer, description: "An open or scheduled script. Give exactly one of `proposal`, `sql` and `files`." }
        sql: { type: string, description: "A script. It runs as `role`, and if that is joint, as if all parties had approved." }
        limit: { type: integer, description: "The number of example rows of each relation: by default 20, and at most 10,000." }
        uses_only: { type: boolean, description: "Return only the `uses` of the proposal, without executing it." }
    Preview:
      type: object
      required: [height]
      properties:
        height: { type: integer, description: "The block on whose state the change was made." }
        definitions: { type: array, items: { $ref: "#/components/schemas/DefinitionChange" }, description: "Those that differ." }
        relations: { type: array, items: { $ref: "#/components/schemas/RelationDifference" }, description: "The tables and views that the change can reach, and the streams that it writes to." }
        effects: { type: array, items: { $ref: "#/components/schemas/Effect" }, description: "The changes that are neither definitions nor rows." }
        uses: { type: array, items: { $ref: "#/components/schemas/UsedObject" }, description: "The existing objects on which the script of a joint role depends." }
        cancels: { type: array, items: { $ref: "#/components/schemas/Lapse" }, description: "The proposals that the change would make lapse." }
        partial: { type: array, items: { type: string }, description: "The relations of which the caller cannot read all rows. Differences with such a `reason` are computed as if the other rows did not exist." }
    Effect:
      type: object
      required: [name, kind, effect]
      properties:
        name: { type: string }
        kind: { type: string }
        effect: { type: string }
    UsedObject:
      type: object
      required: [name, kind, owner]
      properties:
        name: { type: string, description: "With its schema, in ASCII. A part with unusual characters is quoted and escaped." }
        kind: { type: string }
        owner: { type: string }
        rows: { type: boolean, description: "The script lapses if its rows change." }
    Lapse:
      type: object
      required: [proposal, cause]
      properties:
        proposal: { type: integer }
        cause: { type: string }
    DefinitionChange:
      type: object
      required: [name, kind, before, after]
      properties:
        name: { type: string }
        kind: { type: string }
        before: { type: string, description: "Its SQL, or empty if it is created." }
        after: { type: string, description: "Its SQL, or empty if it is dropped." }
    RelationDifference:
      type: object
      required: [name, kind, change, rows_before, rows_after, inserted, deleted, updated]
      properties:
        name: { type: string }
        kind: { type: string }
        change: { type: string, description: "`created`, `dropped`, `changed`, `unchanged`, `suspended`, or `hidden` if the caller cannot read it or its inputs." }
        reason: { type: string, description: "Why it is suspended, or how many rows fail." }
        columns_before: { type: array, items: { $ref: "#/components/schemas/Column" }, description: "Absent if it is created." }
        columns_after: { type: array, items: { $ref: "#/components/schemas/Column" }, description: "Absent if it is dropped." }
        key: { type: array, items: { type: string }, description: "The columns by which rows are matched. Without them, only a single row can count as updated." }
        rows_before: { type: integer }
        rows_after: { type: integer }
        inserted: { type: integer }
        deleted: { type: integer }
        updated: { type: integer, description: "Rows are compared in the columns that both versions have." }
        totals: { type: array, items: { $ref: "#/components/schemas/Total" }, description: "For each numeric column outside the key." }
        rows: { type: array, items: { $ref: "#/components/schemas/RowDifference" }, description: "Examples." }
    Total:
      type: object
      required: [column, before, after]
      properties:
        column: { type: string }
        before: { type: [string, "null"], description: "A decimal number." }
        after: { type: [string, "null"], description: "A decimal number." }
    RowDifference:
      type: object
      required: [before, after]
      properties:
        before: { type: [array, "null"], items: { type: [string, "null"] }, description: "Null if the row is inserted." }
        after: { type: [array, "null"], items: { type: [string, "null"] }, description: "Null if the row is deleted." }
    Column:
      type: object
      required: [name, type]
      properties:
        name: { type: string }
        type: { type: string, description: "As PostgreSQL prints it, such as `numeric(10,2)`." }
    Error:
      type: object
      required: [code, sqlstate, message]
      properties:
        code: { type: integer, description: "The stable code of a rejection, or 0." }
        sqlstate: { type: string }
        message: { type: string }
        detail: { type: string }
        hint: { type: string, description: "What to do." }
        context: { type: string, description: "A line for each routine in which the error occurred, innermost first." }
        position: { type: integer, description: "The character of the statement at which the error is, counted from 1." }
        expected: { type: integer, description: "The number of zero bits that a stamp needs, if that is why a transaction was rejected." }
    Changes:
      type: object
      required: [height]
      properties:
        height: { type: integer }
        columns: { type: array, items: { $ref: "#/components/schemas/Column" }, description: "Only in the first event." }
        snapshot: { type: boolean, description: "The rows are the contents at this height, not the changes of its block." }
        changes: { type: array, items: { $ref: "#/components/schemas/RowChange" } }
        warnings: { type: array, items: { type: string }, description: "The views that omit failed or late rows." }
        whole: { type: boolean, description: "No more changes follow for this height." }
        error: { $ref: "#/components/schemas/Error", description: "Ends the changefeed." }
        renamed: { $ref: "#/components/schemas/Names", description: "With `whole`, if the relation or one of the columns has a new name." }
    Names:
      type: object
      required: [relation, columns]
      properties:
        relation: { type: string, description: "The `relation` with which to resume." }
        columns: { type: array, items: { type: string }, description: "The `select` with which to resume." }
    RowChange:
      type: object
      required: [diff, row]
      properties:
        diff: { type: integer, description: "1 for an insertion, -1 for a retraction." }
        row: { $ref: "#/components/schemas/Row" }
    Ticket:
      type: object
      required: [ticket, expires_in]
      properties:
        ticket: { type: string }
        expires_in: { type: integer, description: "Seconds within which the changefeed must be opened." }
    Block:
      type: object
      required: [height, app_hash, time, txs]
      properties:
        height: { type: integer }
        app_hash: { $ref: "#/components/schemas/Hex" }
        time: { type: string, format: date-time }
        txs: { type: integer, description: "The number of transactions." }
        rows: { type: integer, description: "The number of rows that they added to streams. Only for organisations." }
        hash: { $ref: "#/components/schemas/Hex", description: "Of the header." }
        proposer: { $ref: "#/components/schemas/Hex" }
        signed: { type: array, items: { $ref: "#/components/schemas/Hex" }, description: "The validators that signed the previous block." }
        proven: { type: array, items: { $ref: "#/components/schemas/Hex" }, description: "From a light node: the validators that signed the header which proves `app_hash`." }
    Receipt:
      type: object
      required: [hash, height, code]
      properties:
        hash: { $ref: "#/components/schemas/Hex", description: "SHA-256 of the transaction." }
        height: { type: integer, description: "Its block, or 0 if it entered none." }
        code: { type: integer, description: "0 for success." }
        sqlstate: { type: string }
        message: { type: string }
        hint: { type: string }
        expected: { type: integer, description: "As in an error." }
        detail: { type: string, description: "Of an error in a routine or a trigger. Of any other, only for a caller who may read it." }
        context: { type: string, description: "As in an error." }
        operation: { type: integer, description: "Which of several operations was rejected, from 1." }
        counts: { type: array, items: { type: integer }, description: "The rows that each statement has changed. A resend and a light node omit it." }
        resend: { type: boolean, description: "The rows had already been committed, and this is their original receipt." }
        first_offset: { type: integer, description: "The stream offset of the first row." }
        late: { type: integer, description: "The number of late rows." }
        rejected: { type: integer, description: "The number of rejected rows." }
        reasons: { type: object, additionalProperties: { type: integer }, description: "Rejected rows by reason." }
        on_time_from: { type: string, format: date-time, description: "For a new producer: the event time from which its rows are on time." }
        notices: { type: array, items: { $ref: "#/components/schemas/Notice" } }
    Outcome:
      type: object
      required: [transaction, hash, height, code, sqlstate]
      properties:
        transaction: { type: string, contentEncoding: base64, description: "The signed call." }
        hash: { $ref: "#/components/schemas/Hex", description: "SHA-256 of the transaction." }
        height: { type: integer, description: "The block that has executed it." }
        code: { type: integer, description: "0 if it was applied. With 44, it has declared too little work." }
        sqlstate: { type: string, description: "`00000` if it was applied." }
        columns: { type: array, items: { $ref: "#/components/schemas/Column" } }
        rows: { type: array, items: { $ref: "#/components/schemas/Row" }, description: "One row with the OUT values." }
        message: { type: string, description: "Of a rejection. A proof covers neither this nor the next four members." }
        detail: { type: string }
        hint: { type: string }
        context: { type: string, description: "As in an error." }
        notices: { type: array, items: { $ref: "#/components/schemas/Notice" } }
        proof: { type: string, contentEncoding: base64, description: "The proof file, if one was asked for." }
    Notice:
      type: object
      required: [sqlstate, message]
      properties:
        sqlstate: { type: string }
        message: { type: string }
        hint: { type: string }
        severity: { type: string, description: "The level of a `RAISE`, such as `WARNING`." }
        detail: { type: string }
    Relation:
      type: object
      required: [id, name, kind, version, columns, key]
      properties:
        id: { type: integer }
        name: { type: string }
        kind: { type: string, description: "Such as `stream`, `table` or `view`." }
        version: { type: integer, description: "The schema version, which every batch names." }
        columns: { type: [array, "null"], items: { $ref: "#/components/schemas/RelationColumn" } }
        key: { type: [array, "null"], items: { type: integer }, description: "Indexes into `columns`." }
        storage: { type: integer, description: "Changes when the relation is truncated." }
        corrections: { type: boolean, description: "The stream's rows can be retracted." }
        batch_rows: { type: integer, description: "A batch with more rows may need more work than a block has." }
        wide_numerics: { type: boolean, description: "The network accepts a `numeric` of more than 38 digits, NaN and infinities." }
    RelationColumn:
      type: object
      required: [name, type, not_null]
      properties:
        name: { type: string }
        type: { type: string }
        not_null: { type: boolean }
        watermark: { type: boolean, description: "The column is an event time." }
        generated: { $ref: "#/components/schemas/Hex", description: "The encoded expression of a generated column, which the sender computes." }
        computed: { type: boolean, description: "A generated column of a table. Validators compute it, whatever a row has there." }
        has_default: { type: boolean, description: "`INSERT` gives the column a default, which a signed row does not get." }
        hidden_before: { type: integer, description: "The number of dropped or hidden columns before this one. Sealed values are bound to its index plus this number." }
    Lane:
      type: object
      required: [last_seq]
      properties:
        last_seq: { type: integer, description: "The sequence number of the last committed row." }
        last_payload_hash: { $ref: "#/components/schemas/Hex", description: "The hash that the next batch must name." }
        height: { type: integer }
    Relations:
      type: object
      required: [height, block_time, relations]
      properties:
        height: { type: integer }
        block_time: { type: string, format: date-time }
        said_by: { type: string, description: "From a light node: the node that reported the unverified counts and watermarks." }
        relations: { type: array, items: { $ref: "#/components/schemas/RelationInfo" } }
    RelationInfo:
      type: object
      allOf: [{ $ref: "#/components/schemas/Relation" }]
      required: [text]
      properties:
        schema: { type: string, description: "Absent for `public`." }
        text: { type: string, description: "The name to use in SQL, quoted where necessary." }
        owner: { type: string }
        system: { type: boolean }
        sql: { type: string, description: "The statement that created it." }
        of: { type: integer, description: "For a companion relation: the ID of its parent." }
        part: { type: string, description: "The kind of companion: `late`, `rejected`, `errors`, `history` or `on_time`." }
        inputs: { type: array, items: { type: integer }, description: "The IDs of the relations that a view depends on." }
        work: { type: integer, description: "The most work of a view in one block of this or the last minute. Only from a full node, for a reader of the view and its inputs." }
        approximate: { type: boolean, description: "Set if a stream may have more `rows`, because a retracted or erased one can have been subtracted twice." }
        private: { type: boolean, description: "Set if the caller may not know the relation's size. Its counts, offset and watermarks are then absent." }
        rows: { type: integer, description: "Absent while the node is counting." }
        next: { type: integer, description: "The offset of a stream's next row." }
        late: { type: integer }
        rejected: { type: integer }
        errors: { type: integer, description: "The number of rows for which a view raised an error." }
        state: { type: string, description: "`live`, `backfilling` or `suspended`." }
        reason: { type: string, description: "Explains the state." }
        watermarks: { type: array, items: { $ref: "#/components/schemas/Watermark" } }
        waiting_for: { type: string, description: "What must happen before the view closes its next window." }
    Watermark:
      type: object
      required: [column]
      properties:
        column: { type: string }
        upto: { type: string, format: date-time, description: "Absent before the first row." }
        waits: { type: number, description: "The allowed lateness, in seconds." }
    AppHash:
      type: object
      required: [height, app_hash]
      properties:
        height: { type: integer }
        app_hash: { $ref: "#/components/schemas/Hex" }
    Header:
      type: object
      required: [chain_id, oldest, newest, light_block, parameters]
      properties:
        chain_id: { type: string }
        oldest: { type: integer, description: "The lowest block that the node has." }
        newest: { type: integer }
        light_block: { type: string, contentEncoding: base64, description: "CometBFT's `LightBlock`, in Base64." }
        parameters: { type: string, contentEncoding: base64, description: "CometBFT's `ConsensusParams`, in Base64. Empty for a header below the oldest block." }
    Reported:
      type: object
      required: [guilty]
      properties:
        guilty: { type: [array, "null"], items: { $ref: "#/components/schemas/Hex" }, description: "The validators that signed the false header." }
    Status:
      type: object
      required: [chain_id, genesis_hash, height, app_hash, block_time, validator, moniker, peers, catching_up, version, protocol_version, checkpoint_height, pool_txs, pool_bytes, oldest_height, oldest_block, disk, cache]
      properties:
        chain_id: { type: string }
        genesis_hash: { $ref: "#/components/schemas/Hex", description: "SHA-256 of the genesis file." }
        origin_hash: { $ref: "#/components/schemas/Hex", description: "In a successor network, the genesis hash of its oldest predecessor." }
        network: { type: string, description: "In a private database, the chain id of its network." }
        height: { type: integer, description: "The last committed block." }
        app_hash: { $ref: "#/components/schemas/Hex" }
        block_time: { type: string, format: date-time }
        header: { type: string, description: "`HEIGHT:HASH` of the newest header." }
        validator: { $ref: "#/components/schemas/Hex", description: "The address of the node's consensus key." }
        moniker: { type: string }
        peers: { type: integer }
        catching_up: { type: boolean }
        joining: { $ref: "#/components/schemas/Joining", description: "Present while the node restores a snapshot." }
        version: { type: string, description: "Of the release." }
        protocol_version: { type: integer }
        sessions_port: { type: integer, description: "The port for PostgreSQL clients." }
        checkpoint_height: { type: integer, description: "A restart replays the blocks above it." }
        pool_txs: { type: integer, description: "Transactions in the mempool." }
        pool_bytes: { type: integer }
        oldest_height: { type: integer, description: "The lowest height that can be read." }
        oldest_block: { type: integer }
        disk: { type: [array, "null"], items: { $ref: "#/components/schemas/DiskPart" } }
        cache: { $ref: "#/components/schemas/CacheStatus" }
        node_id: { type: string }
        connections: { type: array, items: { $ref: "#/components/schemas/Peer" } }
        round_trip_seconds: { type: number, description: "Recent median time from a prevote to the decision: a round trip to a quorum." }
        view_state: { $ref: "#/components/schemas/ViewState" }
        signer: { $ref: "#/components/schemas/Signer", description: "Present if the validator key is in a remote signer." }
    Signer:
      type: object
      required: [up]
      properties:
        up: { type: boolean, description: "It is connected, and did not fail the last request." }
        problem: { type: string, description: "Why it is not up." }
    Joining:
      type: object
      required: [height, chunks, done]
      properties:
        height: { type: integer, description: "Of the snapshot." }
        chunks: { type: integer }
        done: { type: integer }
        waits: { type: string, description: "What the node is waiting for." }
    DiskPart:
      type: object
      required: [part, bytes]
      properties:
        part: { type: string }
        bytes: { type: integer }
    CacheStatus:
      type: object
      required: [pages, bytes, budget, loads]
      properties:
        pages: { type: integer }
        bytes: { type: integer }
        budget: { type: integer }
        loads: { type: integer, description: "Pages read from the store since the node started." }
    Peer:
      type: object
      required: [id, name, inbound]
      properties:
        id: { type: string }
        name: { type: string }
        inbound: { type: boolean }
    ViewState:
      type: object
      required: [memory, held, disk, budget, reads, wait_seconds]
      properties:
        memory: { type: integer, description: "Bytes of operator state in memory." }
        held: { type: integer, description: "Those that cannot be evicted before the next checkpoint." }
        disk: { type: integer }
        budget: { type: integer, description: "0 means no limit." }
        reads: { type: integer }
        wait_seconds: { type: number }
        near_limit: { type: array, items: { type: string }, description: "The views that use at least four fifths of their limit." }
    Network:
      type: object
      required: [chain_id, height, block_time, now, validators]
      properties:
        chain_id: { type: string }
        height: { type: integer }
        block_time: { type: string, format: date-time }
        now: { type: string, format: date-time, description: "The node's clock." }
        problem: { type: string, description: "Absent if blocks are being committed and all validators sign them." }
        said_by: { type: string, description: "From a light node: the node that reported everything but addresses and powers." }
        validators: { type: [array, "null"], items: { $ref: "#/components/schemas/Validator" } }
    Validator:
      type: object
      required: [name, address, power, signed]
      properties:
        name: { type: string }
        organisation: { type: string }
        address: { $ref: "#/components/schemas/Hex" }
        power: { type: integer }
        signed: { type: integer, description: "The last height at which this node saw its signature." }
        last_seen: { type: string, format: date-time }
        silent: { type: boolean, description: "It has missed the latest blocks." }
