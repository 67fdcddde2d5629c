// Gives a task to admin.script in each of these servers. Usage: node admin.mjs version|join|forget HOST[,HOST…] [HOST_OF_A_MEMBER]
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

const [task, hosts, member = ''] = process.argv.slice(2)
const { LAB_ADMIN_PORT, SPLITBRAIN_PASSWORD } = process.env

for (const host of hosts.split(',').filter(Boolean)) {
  const socket = connect(Number(LAB_ADMIN_PORT), host)
  socket.write(`${SPLITBRAIN_PASSWORD} ${task} rabbit@${member}\n`)
  const answer = await text(socket).catch(({ message }) => message)
  console.log(answer.replace(/^ok /, ''))
  if (!answer.startsWith('ok ')) process.exitCode = 1
}
