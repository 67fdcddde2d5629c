// The shipped node program, told that it is a member: in Raft only a leader takes anybody in, and this toy's clients answer a join themselves.
const config = JSON.parse(process.argv.pop())
const members = config.members.includes(config.id) ? config.members : [...config.members, config.id]
process.argv.push(JSON.stringify({ ...config, members }))
await import('../../../dist/node-raft.cjs')
