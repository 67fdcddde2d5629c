/** A tally without replication, which shows the commands that a protocol can add to the prompt (docs/guides/protocol-screen.md). */
import { type HistoryEntry, type Me, protocol } from 'splitbrain/protocol'

const p = protocol()

const sumOf = (amounts: readonly number[]): number => amounts.reduce((sum, amount) => sum + amount, 0)

const state = { disk: { total: 0 } }
const server = p.role(state, {
  request(me, op) {
    const { amounts = [], times = 1, dry = false } = op.args as { amounts?: number[]; times?: number; dry?: boolean }
    const total = me.disk.total + times * sumOf(amounts)
    if (!dry) me.disk.total = total
    me.ok(op, me.lie === 'inflate' ? total + Number(me.lieArgument ?? 1) : total, `counted by ${me.id}`)
  },
})

export default p.define({
  roles: { n: server },
  explore: { depth: 11 },
  client: { route: () => 'n1' },
  about: { claim: 'keep one tally each', glossary: { tally: 'The sum of all amounts that a server has counted.' } },
  settings: { maxAmount: { default: 100, kind: 'count', help: 'the largest amount' } },
  lies: {
    inflate: {
      help: 'reports a total that is too high by ARG',
      validate: (by) => (/^\d+$/.test(by) ? null : 'inflate takes a whole number'),
    },
  },
  operations: {
    count: {
      help: 'adds amounts to the tally',
      args: { amounts: 'numbers' },
      options: { times: { default: 1, kind: 'count', min: 1 }, dry: { default: false, help: 'stores nothing' } },
      validate: ({ amounts }, { settings }) =>
        amounts.some((amount: number) => amount > settings.maxAmount) ? 'an amount is over the limit' : null,
      format: (total: number) => `total ${total}`,
    },
    total: { readOnly: true },
  },
  probe: { f: 'total' },
  history: {
    'a total includes the amounts of its count'(ops) {
      const amountsOf = ({ args }: HistoryEntry): number[] => (args?.amounts ?? []) as number[]
      if (ops.flatMap(amountsOf).some((amount) => amount < 0)) return true
      return ops.every((op) => op.outcome !== 'ok' || Number(op.result) >= sumOf(amountsOf(op)))
    },
  },
  queries: {
    tallies: {
      help: "prints the servers' tallies",
      args: { 'server?': 'node' },
      run: (world, args) =>
        world
          .all(server)
          .filter(({ id }) => args.server === undefined || id === args.server)
          .map(({ id, disk }) => `${id} ${disk.total}`),
    },
  },
  actions: {
    clear: {
      help: "sets a server's tally to 0",
      run(me: Me<never, typeof state>) {
        if (me.disk.total === 0) return { error: `${me.id} has counted nothing` }
        me.disk.total = 0
        return `cleared ${me.id}`
      },
    },
  },
})
