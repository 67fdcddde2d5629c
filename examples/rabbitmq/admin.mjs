// Gives a task to admin.script in each of these servers. Usage: node admin.mjs version|join|forget HOST[,HOST…] [HOST_OF_A_MEMBER]
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

const [task, hosts, member = ''] = process.argv.slice(2)
const { LAB_ADMIN_PORT, LAB_PARTITIONS, SPLITBRAIN_PASSWORD } = process.env

function ask(host, what) {
  const socket = connect(Number(LAB_ADMIN_PORT), host)
  socket.write(`${SPLITBRAIN_PASSWORD} ${what} rabbit@${member}\n`)
  return text(socket).catch(({ message }) => message)
}

/** RabbitMQ 4.2 and later accept `cluster_partition_handling`, but a new cluster does not use it. */
async function ignoresChosenHandling(host) {
  if (LAB_PARTITIONS === 'pause_minority') return false
  const [, major, minor] = /^ok RabbitMQ (\d+)\.(\d+)/.exec(await ask(host, 'version'))?.map(Number) ?? []
  return major > 4 || (major === 4 && minor >= 2)
}

for (const host of hosts.split(',').filter(Boolean)) {
  if (task === 'join' && (await ignoresChosenHandling(host))) {
    console.error(`partitions=${LAB_PARTITIONS} has no effect on RabbitMQ 4.2 or later. Leave the setting out, or use an older version`)
    process.exit(1)
  }
  const answer = await ask(host, task)
  console.log(answer.replace(/^ok /, ''))
  if (!answer.startsWith('ok ')) process.exitCode = 1
}
