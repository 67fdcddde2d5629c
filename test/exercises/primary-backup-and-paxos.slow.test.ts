/** Tests that the stages of the primary-backup and Paxos exercises reject shortcuts. test/soak/seeds/exercise-seeds.test.ts runs all seeds. */
import { describe, expect, test } from 'vitest'
import * as paxos from '../../exercises/paxos/rules.ts'
import paxosSolution from '../../exercises/paxos/solution.ts'
import * as primaryBackup from '../../exercises/primary-backup/rules.ts'
import primaryBackupSolution from '../../exercises/primary-backup/solution.ts'
import { applyOp, type Op, protocol } from '../../src/protocol/public/index.ts'
import { firstViolation } from './stage-runner.ts'

describe('primary-backup', () => {
  const [oneServer, backup, crashes, failover] = primaryBackup.stages
  const p = protocol<primaryBackup.ClientMessage>()
  const idle = p.role({}, {})

  /** A shortcut solution in which n1 serves every request without replication. */
  function singleServer({ claimsAlone = false, isConstant = false, logs = true, usesOk = false }) {
    const server = p.role(
      { disk: { log: [] as Op[], hidden: [] as Op[], alone: false } },
      {
        ask(me, { op }) {
          if (me.id !== 'n1') return
          me.disk.alone = claimsAlone
          const log = logs ? me.disk.log : me.disk.hidden
          if (!log.some(({ id }) => id === op.id)) log.push(op)
          const values = {}
          for (const entry of log) {
            const result = isConstant ? ({ ok: true, value: 'same' } as const) : applyOp(values, entry)
            if (entry.id === op.id && usesOk) me.reply(op, result)
            else if (entry.id === op.id) me.send(op.client, { type: 'answer', id: op.id, result })
          }
        },
        alarm() {},
      },
    )
    return { roles: { n: server, v0: idle } }
  }

  test('the solution passes a seed of the last stage', async () => {
    expect(await firstViolation(primaryBackupSolution, { ...failover, seeds: 1 })).toBeNull()
  })

  test('a single server passes the first stage', async () => {
    expect(await firstViolation(singleServer({}), { ...oneServer, seeds: 1 })).toBeNull()
  })

  test.each([backup, crashes, failover])('a single server fails the stage $name, also if it claims to be alone', async (stage) => {
    expect((await firstViolation(singleServer({}), stage))?.invariant).toBe('an answered operation is on both servers')
    expect((await firstViolation(singleServer({ claimsAlone: true }), stage))?.why).toBe(
      'n1 goes on alone, but no client sent it an alarm.',
    )
  })

  test.each([
    [{ isConstant: true }, 'linearizable'],
    [{ logs: false }, 'an answered operation is logged'],
    [{ usesOk: true }, 'clients get answers'],
  ])('the shortcut %o breaks "%s"', async (shortcut, rule) => {
    expect((await firstViolation(singleServer(shortcut), oneServer))?.invariant).toBe(rule)
  })

  test('a solution whose referee never grants fails the last stage', async () => {
    const deaf = protocol<{ type: 'claim' }>().role({}, { claim() {} })
    const submission = { ...primaryBackupSolution, roles: { ...primaryBackupSolution.roles, v0: deaf } }
    expect((await firstViolation(submission, failover))?.invariant).toBe('an alarm leads to a failover')
  })
})

describe('paxos', () => {
  const p = protocol<paxos.ClientMessage>()

  /** A shortcut solution in which each node decides alone. If `constant` is given, it answers that value for every key. */
  function loner(usesOk: boolean, constant?: string) {
    const node = p.role(
      { disk: { decrees: {} as Record<string, paxos.Decree>, values: {} as Record<string, string> } },
      {
        propose(me, { id, key, value: proposed }, client) {
          me.disk.values[key] ??= proposed
          const value = constant ?? me.disk.values[key]
          if (usesOk) me.ok(id, value)
          else me.send(client, { type: 'answer', id, key, value })
        },
      },
    )
    return { roles: { n: node } }
  }

  test('the solution passes a seed of the last stage', async () => {
    expect(await firstViolation(paxosSolution, { ...paxos.stages[2], seeds: 1 })).toBeNull()
  })

  test.each(paxos.stages)('a node that decides unilaterally fails the stage $name', async (stage) => {
    expect((await firstViolation(loner(false), stage))?.invariant).toBe('an answer is a chosen value')
  })

  test('the later stages require an answer that not every node has accepted', () => {
    const accepted = { k: { promised: 1, accepted: { ballot: 1, value: 'a' } } }
    const occurs = (...all: object[]) =>
      paxos.stages[1].rules.sometimes['a majority is enough for an answer']({
        nodes: ['n1', 'n2', 'n3'],
        majority: 2,
        settings: {},
        all: () => all.map((decrees, at) => ({ id: `n${at + 1}`, up: true, disk: { decrees }, memory: {} })) as never[],
        events: () => [{ type: 'answered', from: 'c1', key: 'k', value: 'a' }],
      })
    expect([occurs(accepted, accepted, {}), occurs(accepted, accepted, accepted)]).toEqual([true, false])
  })

  test('an answer that bypasses the client does not count', async () => {
    expect((await firstViolation(loner(true), paxos.stages[0]))?.invariant).toBe('clients get answers')
  })

  test('the history alone reveals an unproposed value and a disagreement', async () => {
    const { rules, seeds } = paxos.stages[1]
    const stage = { rules: { ...rules, always: {}, atEnd: {} }, seeds }
    expect((await firstViolation(loner(false, 'same'), stage))?.invariant).toBe('the chosen value was proposed')
    expect((await firstViolation(loner(false), stage))?.invariant).toBe('all clients learn the same value')
  })
})
