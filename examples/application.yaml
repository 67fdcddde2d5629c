# Describes an application for `splitbrain run failovers/postgres --app-file`. It needs the package pg, which a clone has.
start: node resilient-pg.mjs
dir: ../labs/applications
write: POST /orders/{id}
read: GET /orders
