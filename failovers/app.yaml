# Describes your application for all labs in the folders beside this file. The keys are those of `app` in a lab file.
# The application must listen on the port in PORT, and find its database in DATABASE_URL or REDIS_URL.
start: npm start
# The working directory, from the folder of this file.
dir: ..
# The request that stores an id. With a body: { request: POST /orders, body: '{"id": {id}}' }
write: POST /orders/{id}
# The request that lists all stored ids.
read: GET /orders
# If the requests need a login. Its cookies are sent by themselves; a kept value goes into a header such as "Bearer {token}":
# login: { request: POST /login, body: '{"user": "demo", "password": "demo"}', keep: { token: $.token } }
# If the write only adds a job to a queue, and the read lists the finished jobs:
# worker: true
# If the application cannot take 100 writes a second:
# rate: 10/s
# If the application needs both stores. Each suite breaks one of them:
# stores: [postgres, redis]
# If a supervisor restarts the application after a crash:
# restart: always
