/** Bitcoin, after Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System" (2008). Section numbers in this folder refer to that paper. */
import type { Request, WorkloadContext } from 'splitbrain/protocol'
import { lies, MAX_CONFIRMATIONS } from './attacks.ts'
import { actions, hashrateDefect, MAX_HASHRATE, operations, queries } from './commands.ts'
import { bugs, guarantees, sometimes } from './guarantees.ts'
import { node } from './node.ts'
import { ACCOUNTS } from './payments.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { p } from './state.ts'
import { describe, subjects, summary, view } from './view.ts'
import { wallet } from './wallet.ts'

/** Each client pays from one account. Two wallets that share an account can choose the same coin, and then one of them times out. */
function workload({ client, random }: WorkloadContext): Request {
  const from = ACCOUNTS[Number(client.slice(1)) % ACCOUNTS.length] ?? 'alice'
  if (random.chance(0.5)) return { f: 'balance', args: { account: from } }
  return { f: 'pay', args: { from, to: random.pick(ACCOUNTS), amount: random.between(1, 5), confirmations: random.pick([0, 1]) } }
}

export default p.define({
  name: 'bitcoin',
  roles: { n: node },
  nodes: 5,
  client: wallet,
  settings: {
    hashrate: { default: 100, min: 0, max: MAX_HASHRATE, help: "each miner's hashes per second; with 0, only `mine` makes blocks" },
    difficulty: { default: 1000, kind: 'count', min: 2, max: 5000, fixed: true, help: 'how many hashes a block takes on average' },
    'min-confirmations': {
      default: 1,
      kind: 'count',
      min: 1,
      max: MAX_CONFIRMATIONS,
      help: 'the fewest confirmations that `pay` waits for, unless it has confirmations=0',
    },
  },
  validate: (_nodes, { hashrate, difficulty }) => hashrateDefect(Number(hashrate), Number(difficulty)),
  lies,
  operations,
  actions,
  queries,
  subjects,
  view,
  picture,
  summary,
  describe,
  workload,
  probe: { f: 'balance', args: { account: 'alice' } },
  guarantees,
  bugs,
  sometimes,
  // One miner is enough, but would often need longer for a confirmation than the simulator waits.
  recovers: { mustAnswer: true },
  progress: { quorum: 'majority' },
  scenarios,
  configure: (random) => ({ nodes: random.between(3, 5), settings: { difficulty: 8, hashrate: random.pick([4, 8, 16]) } }),
  faults: { liars: (nodes) => Math.floor(nodes / 2) },
  about: {
    routineMessages: ['tip'],
    claim: 'mine one chain of signed payments',
    alone: 'mines a chain of signed payments',
    tries: ['pay alice bob 5', 'partition n1 n2 | rest', 'chain'],
    glossary: {
      'proof-of-work':
        "A nonce that makes a block's SHA-256 hash fall below the target. Finding one takes many hashes, checking it only one.",
      tip: 'The newest block of the chain that a node follows.',
      fork: 'Two blocks with the same parent. The branch that grows longer wins, and the blocks of the other become stale.',
      reorganisation: 'A node undoes its newest blocks, with their payments and rewards, and applies a longer branch.',
      confirmation: "A payment's block, or a block above it. Each one makes it less likely that the payment is undone.",
      pool: 'The payments that a node has checked and that wait for a block.',
    },
  },
})
