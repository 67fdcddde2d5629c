# A service with all the commands of an operator, for the reference of the commands. It never runs.
ports: { client: 7001 }
start: [my-server]
actions:
  compact: [my-admin, compact]
leave: [my-admin, remove]
join: [my-admin, add]
