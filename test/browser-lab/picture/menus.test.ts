/** Tests the commands that clicks in the picture become, against the lab's parser. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { PictureScene } from '../../../src/browser-lab/messages.ts'
import { menuOf, partitionCommand, requestCommand, type Subject } from '../../../src/browser-lab/ui/picture/menus/menus.ts'
import { followFlights } from '../../../src/browser-lab/ui/picture/motion/flights.ts'
import { mendCommands, reconnectCommands } from '../../../src/browser-lab/ui/picture/network.ts'
import type { ImpairedLink, MessageInFlight } from '../../../src/events/event-types.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import { parsed } from '../../language/mode-syntax-fixtures.ts'
import { cut, cutBetween, MS, message, node, scene } from './scenes.ts'

const ENDPOINTS = [...nodeIds(5), 'c0']

function commandsOf(subject: Subject, shown: PictureScene, labMs = 0): string[] {
  const { items } = menuOf(subject, { scene: shown, flights: [], labNs: labMs * MS })
  const commands = items.flatMap((item) => ('commands' in item ? [item.commands] : []))
  for (const command of commands.flat()) parsed(command)
  return commands.map((lines) => lines.join('; '))
}

function isolation(...ids: string[]): ImpairedLink[] {
  return ENDPOINTS.flatMap((a) => ENDPOINTS.flatMap((b) => (a !== b && (ids.includes(a) || ids.includes(b)) ? cut(a, b) : [])))
}

describe('the menu of a node', () => {
  const subject = { kind: 'node', id: 'n1' } as const

  it.each([
    ['live', ['kill n1', 'sleep n1', 'restart n1', 'isolate n1']],
    ['asleep', ['kill n1', 'wake n1', 'restart n1', 'isolate n1']],
    ['dead', ['restart n1', 'isolate n1']],
  ] as const)('offers what a %s node can do', (state, expected) => {
    expect(commandsOf(subject, scene({ nodes: [node('n1', { state }), node('n2')] }))).toEqual(expected)
  })

  it('leaves out refused faults, and requests that the mode lacks', () => {
    const limited = scene({ refusedFaults: ['sleep', 'isolate', 'partition'], operations: ['job'] })
    const others = (shown: PictureScene): string[] =>
      menuOf(subject, { scene: shown, flights: [], labNs: 0 }).items.flatMap((item) =>
        'opens' in item ? item.opens.kind : 'partitionFrom' in item ? 'partition' : [],
      )
    expect(commandsOf(subject, limited)).toEqual(['kill n1', 'restart n1'])
    expect([others(scene()), others(limited)]).toEqual([['request', 'partition', 'links'], ['links']])
  })

  it('reconnects one node, and keeps another isolated', () => {
    expect(reconnectCommands(scene({ impairedLinks: isolation('n1') }), 'n1')).toEqual(['heal'])
    expect(commandsOf(subject, scene({ impairedLinks: isolation('n1', 'n2') }))).toContain('heal c0 n3 n4 n5 | n1')
  })
})

describe('links', () => {
  it('offers to mend the direction that is cut, and to cut the other', () => {
    const commands = commandsOf({ kind: 'link', a: 'n1', b: 'n2' }, scene({ impairedLinks: [cut('n2', 'n1')] }))
    expect(commands).toEqual(['cut n1 | n2', 'cut n1 -> n2', 'heal'])
  })

  it('mends one link beside a partition with one command', () => {
    const impairedLinks = [...cutBetween(['n1', 'n2'], ['n3', 'n4', 'n5']), cut('n1', 'n2')]
    expect(mendCommands(scene({ impairedLinks }), ({ from, to }) => from === 'n1' && to === 'n2')).toEqual(['heal n1 -> n2'])
  })

  it('mends the chosen cuts and no others, whichever links are cut', async () => {
    const all = isolation(...ENDPOINTS)
    const namesOf = (links: readonly ImpairedLink[]): Set<string> => new Set(links.map(({ from, to }) => `${from}>${to}`))
    const cutsOf = (command: string): ImpairedLink[] => {
      const [left = [], right = []] = command.split(/ (?:\||->) /).map((side) => side.split(' ').filter((word) => ENDPOINTS.includes(word)))
      expect(parsed(command).name).toBe('heal')
      return command.includes('|') ? cutBetween(left, right) : left.flatMap((from) => right.map((to) => cut(from, to)))
    }
    await fc.assert(
      fc.property(fc.subarray(all), fc.subarray(nodeIds(5)), fc.subarray(all, { maxLength: 2 }), (cuts, isolated, chosen) => {
        const names = namesOf([...cuts, ...isolation(...isolated)])
        const impairedLinks = all.filter(({ from, to }) => names.has(`${from}>${to}`))
        const commands = mendCommands(scene({ impairedLinks }), (link) => chosen.includes(link))
        const mended = commands.flatMap((command) => (command === 'heal' ? impairedLinks : cutsOf(command)))
        expect(namesOf(mended)).toEqual(namesOf(impairedLinks.filter((link) => chosen.includes(link))))
      }),
    )
  })

  it('puts the other nodes on the second side of a partition, but no helper', () => {
    const shown = scene({ nodes: ['n1', 'n2', 'n3', 'v0'].map((id) => node(id)) })
    expect(partitionCommand(['n3', 'n1'], shown)).toBe('partition n1 n3 | n2')
    expect(partitionCommand(['v0'], shown)).toBe('partition v0 | n1 n2 n3')
    expect([partitionCommand([], shown), partitionCommand(['n1', 'n2', 'n3'], shown)]).toEqual([null, null])
  })
})

describe('requests', () => {
  it.each(['New York', 'a|b', '#1', 'x=y', 'none', 'a"b\\', '$x', 'a &', '->', '“a”'])('passes %j as one text', (text) => {
    expect(parsed(requestCommand('put', text, text, 'n2'))).toMatchObject({ name: 'put', key: text, value: text })
  })

  it('names the node or the client', () => {
    expect(['n2', 'c0', 'c1'].map((id) => requestCommand('get', 'k', 'unused', id))).toEqual(['get k via=n2', 'get k', 'get k as=c1'])
  })
})

describe('the menu of a message', () => {
  const commandsFor = (more: Partial<MessageInFlight>, labMs: number): string[] =>
    followFlights([], [message('n1', 'n2', 0, more)], [], 0).flatMap((flight) => commandsOf({ kind: 'message', flight }, scene(), labMs))

  it('reads or drops a message only while it is pending', () => {
    expect(commandsFor({ number: 7 }, 10)).toEqual(['pending 7', 'drop 7'])
    expect(commandsFor({ number: 7 }, 21)).toEqual([])
    expect(commandsFor({ number: 7, lostAt: 'link' }, 10)).toEqual([])
  })

  it('first gives a routine message a number', () => {
    expect(commandsFor({ isRoutine: true }, 10)).toEqual(['speed 0; pending all'])
  })
})
