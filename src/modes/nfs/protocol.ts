/** NFS version 3 (RFC 1813), with the close-to-open consistency of its usual clients. See docs/modes/nfs.md. */
import type { World } from 'splitbrain/protocol'
import { client } from './client.ts'
import { operations, workload } from './commands.ts'
import { closeToOpen } from './guarantees.ts'
import { p } from './messages.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { server } from './server.ts'
import { subjects, view } from './view.ts'

const caughtBy = 'close-to-open'

function hasRepeatedCall(world: World): boolean {
  const executions = world.events('executed')
  const last = executions.at(-1)
  return executions.some((event) => event !== last && event.firstXid === last?.firstXid && event.client === last?.client)
}

export default p.define({
  name: 'nfs',
  roles: { n1: server },
  client,
  operations,
  workload,
  probe: { f: 'ls' },
  answerCodes: ['stale', 'not-open', 'no-space'],
  settings: {
    writes: {
      default: 'unstable',
      choices: ['unstable', 'stable'],
      help: 'when the server syncs a write to disk: before it answers (stable), or at the commit (unstable)',
    },
    attrCache: { default: 3000, kind: 'duration', min: 0, help: 'how long a client uses cached file attributes without asking the server' },
    cto: {
      default: 'on',
      choices: ['on', 'off'],
      help: 'close-to-open consistency: opening a file asks the server (on), or trusts cached attributes (off)',
    },
    replyCache: {
      default: 64,
      kind: 'count',
      min: 0,
      max: 1024,
      fixed: true,
      help: 'how many replies the server keeps to answer duplicate requests',
    },
  },
  configure: (random) => ({
    settings: {
      writes: random.pick(['unstable', 'unstable', 'stable']),
      attrCache: random.pick([0, 200, 3000]),
      replyCache: random.pick([64, 64, 64, 2]),
    },
  }),
  guarantees: { 'close-to-open': closeToOpen },
  recovers: { mustAnswer: true },
  scenarios,
  bugs: {
    'same-verifier': { breaks: 'the write verifier must change with each restart, so that clients notice the restart', caughtBy },
    'forget-after-write': { breaks: 'a client must keep a written block until the server has committed it to disk', caughtBy },
    'commit-before-sync': { breaks: 'the server must not answer a commit before the file is on disk', caughtBy },
    'open-trusts-cache': { breaks: 'a client that opens a file must ask the server whether the file has changed', caughtBy },
    'keep-overwritten-block': {
      breaks: 'a client must drop its own cached write if another client has overwritten that block',
      caughtBy,
    },
    'close-without-flush': { breaks: 'closing a file must send and commit all writes to it', caughtBy },
    'no-generation': { breaks: 'the handle of a removed file must stay invalid when a new file reuses its inode', caughtBy },
    'new-xid-on-retry': { breaks: 'a resent request must have the same call id (xid) as the original request', caughtBy },
  },
  sometimes: {
    'a client resends blocks after a restart': (world) => world.events('resending').length > 0,
    'the reply cache answers a duplicate': (world) => world.all(server).some(({ memory }) => memory.replayed > 0),
    'a call is executed twice': hasRepeatedCall,
    'a handle is stale': (world) => world.all(client).some(({ memory }) => memory.files.some(({ isStale }) => isStale)),
  },
  view,
  picture,
  subjects,
  summary: ([host]) => (host?.up ? { facts: { files: Number(host.row.files), 'unstable blocks': Number(host.row.unstable) } } : {}),
  describe({ type, from, name, blocks }) {
    return type === 'resending' ? `${from} sees a server restart and resends ${blocks} block${blocks === 1 ? '' : 's'} of ${name}` : null
  },
  about: {
    alone: 'stores files for clients that cache them',
    tries: ['create notes', 'restart n1', 'read notes'],
    glossary: {
      handle:
        "The server's name for a file: an inode number and a generation. It survives a restart, and is stale once the file is removed.",
      verifier: 'A number in the replies to write and commit that changes with each restart. It tells a client to send its writes again.',
      unstable: "An unstable write is answered from the server's memory. It is safe only after a commit.",
      xid: 'The number of a call. A retransmission has the same xid, so that the server can recognise it.',
      'reply-cache': "The server's latest replies, in memory, for answering duplicates. RFC 1813 calls it the duplicate request cache.",
    },
  },
})
