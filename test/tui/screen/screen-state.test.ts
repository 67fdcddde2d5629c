import { describe, expect, it } from 'vitest'
import { LinkFaultSampler } from '../../../src/lab/run/sampling/link-fault-sampler.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import { takeEffects } from '../../../src/tui/prompt/line-editor.ts'
import {
  commitHotkey,
  initialScreenState,
  type KeyContext,
  NODE_VIEW,
  reduceScreen,
  type ScreenState,
  viewState,
} from '../../../src/tui/screen/screen-state.ts'
import { KeyParser } from '../../../src/tui/terminal/key-parser.ts'
import { healthyScene } from '../fake-lab.ts'

const COMMANDS = ['get', 'heal', 'isolate', 'join', 'kill', 'partition', 'promote', 'put', 'restart', 'sleep', 'status']

const world: KeyContext = {
  complete: (line, cursor) => ({
    from: 0,
    candidates: COMMANDS.filter((word) => word.startsWith(line.slice(0, cursor))),
  }),
  wrongSoFar: (line, cursor) => (line.slice(0, cursor).startsWith('kil ') ? 'unknown command kil' : null),
  nodes: healthyScene.nodes,
  impairedLinks: [],
  digits: ['1', '2', '3'],
  ghost: null,
  page: 10,
  scrollRange: () => ({ begins: 'bottom', extent: 25 }),
}

/** Parses `bytes` as terminal input and applies the resulting keys to `state`. */
function type(bytes: string, state: ScreenState = initialScreenState(['put city Oslo']), more: Partial<KeyContext> = {}): ScreenState {
  const reader = new KeyParser()
  const keys = [...reader.feed(new TextEncoder().encode(bytes)), ...reader.flush()]
  return keys.reduce((now, key) => reduceScreen(now, key, { ...world, ...more }), state)
}

const submitted = (state: ScreenState): readonly string[] =>
  takeEffects(state.editor)[1].flatMap((effect) => (effect.type === 'submit' ? [effect.line] : []))

describe('letters', () => {
  it('are inserted as text, even those that are hotkeys elsewhere', () => {
    expect(type('kill n3').editor.line).toBe('kill n3')
    expect(type('put 12 ? / 3').editor.line).toBe('put 12 ? / 3')
  })

  it('a burst of digits and a command is split into view switches and the command', () => {
    const state = type('23get x\r')
    expect([state.view, submitted(state)]).toEqual(['3', ['get x']])
  })

  it('a paste is never a hot key', () => {
    const state = type('\x1b[200~2 ?\x1b[201~')
    expect([state.view, state.help, state.editor.line]).toEqual(['1', null, '2 ?'])
  })
})

describe('an invalid word', () => {
  it('is flagged below the line from the following space until it is fixed or the line is cleared', () => {
    expect(type('kil').hint).toBeNull()
    for (const keys of ['kil ', 'kil n3', 'kil n3 n4']) expect(type(keys).hint).toEqual({ text: 'unknown command kil', tone: 'bad' })
    expect(type('> kil n3').hint).toEqual({ text: 'unknown command kil', tone: 'bad' })
    for (const line of ['quit # kil ', '> exit ']) expect(type(line, undefined, { wrongSoFar: () => 'no' }).hint).toBeNull()
    for (const keys of ['kil \x7f', 'kil n3\x01', 'kil n3\r', 'kil n3\x03']) expect(type(keys).hint).toBeNull()
  })
})

describe('an empty line', () => {
  it('digits select only views that exist', () => {
    expect(type('2').view).toBe('2')
    expect(type('9').editor.line).toBe('9')
  })

  it('Space freezes and unfreezes the display', () => {
    expect(type(' ').frozen).toBe(true)
    expect(type('  ').frozen).toBe(false)
  })

  it('? opens help; arrows turn its pages; a letter closes it and types', () => {
    expect(type('?').help).toBe(0)
    expect(type('?\x1b[C\x1b[C\x1b[D').help).toBe(1)
    expect(type('??').help).toBeNull()
    const typed = type('?get')
    expect([typed.help, typed.editor.line]).toEqual([null, 'get'])
  })

  it('/ filters the view, Enter keeps the filter, Esc drops it', () => {
    const filtering = type('2/n3 !heartbeat')
    expect([filtering.focus, viewState(filtering).filter]).toEqual(['filter', 'n3 !heartbeat'])
    const kept = type('\r', filtering)
    expect([kept.focus, viewState(kept).filter]).toEqual(['prompt', 'n3 !heartbeat'])
    expect(viewState(type('1', kept)).filter).toBe('')
    expect(viewState(type('\x1b', filtering)).filter).toBe('')
  })

  it('End resets scrolling before it accepts the suggestion', () => {
    const ghost = 'put city Oslo'
    const back = type('\x1b[5~\x1b[F', undefined, { ghost })
    expect([viewState(back).scroll, back.editor.line]).toEqual([0, ''])
    expect(type('\x1b[F', back, { ghost }).editor.line).toBe(ghost)
  })

  it('right arrow and Tab accept the suggestion', () => {
    expect(type('\r', undefined, { ghost: 'kill leader' }).hint?.text).toMatch(/^the right arrow accepts the grey suggestion/)
    for (const key of ['\x1b[C', '\t']) expect(type(key, undefined, { ghost: 'kill leader' }).editor.line).toBe('kill leader')
    expect(type('p\t', undefined, { ghost: 'put city Oslo' }).editor.choice?.candidates).toEqual(['partition', 'promote', 'put'])
    expect(type('p\x1b[C', undefined, { ghost: 'put city Oslo' }).editor.line).toBe('put city Oslo')
  })
})

describe('Esc', () => {
  it('moves focus to the node list with the leader selected; i, : and Enter twice return to the prompt', () => {
    const nodes = type('\x1b')
    expect([nodes.focus, nodes.node]).toEqual(['nodes', 'n4'])
    for (const key of ['i', '\r\r', ':']) expect(type(key, nodes).focus).toBe('prompt')
  })

  it('keeps the half-typed line', () => {
    expect(type('i', type('half\x1b')).editor.line).toBe('half')
  })

  it('arrows choose a node and stop at the ends', () => {
    const nodes = type('\x1b')
    expect(type('\x1b[A', nodes).node).toBe('n3')
    expect(type('\x1b[B\x1b[B\x1b[B', nodes).node).toBe('n5')
  })

  it.each([
    ['x', ['kill n4']],
    ['r', ['restart n4']],
    ['s', ['sleep n4']],
    ['p', ['isolate n4']],
    ['h', ['heal']],
  ])('%s runs its hotkey command only if no further text follows', (keys, lines) => {
    const pressed = type(keys, type('\x1b'))
    expect([submitted(pressed), pressed.hint?.text]).toEqual([[], `${lines.join()}; Esc cancels`])
    expect(submitted(commitHotkey(pressed))).toEqual(lines)
    expect(submitted(commitHotkey(type('\x1b', pressed)))).toEqual([])
    expect(submitted(type('\x1b[A', pressed))).toEqual(lines)
  })

  it.each(COMMANDS)('%s typed slowly, letter by letter, becomes a prompt line and triggers no hotkey', (command) => {
    let state = type('\x1b')
    for (const [at, char] of [...`${command} n1`].entries()) {
      state = type(char, state, { nowMs: at * 300 })
      expect(submitted(state)).toEqual([])
    }
    expect([state.focus, state.editor.line]).toEqual(['prompt', `${command} n1`])
  })

  it.each(['rsetart n1', 'sdleep n1', 'ptu x 1', 'hael'])('%s, mistyped, also becomes a prompt line and triggers no hotkey', (line) => {
    let state = type('\x1b')
    for (const [at, char] of [...line].entries()) state = type(char, state, { nowMs: at * 300 })
    expect([submitted(state), state.editor.line]).toEqual([[], line])
  })

  it('a capitalised command also becomes a prompt line and loses no letter', () => {
    let state = type('\x1b')
    for (const [at, char] of [...'Kill n2'].entries()) state = type(char, state, { nowMs: at * 300 })
    expect([submitted(state), state.editor.line]).toEqual([[], 'Kill n2'])
  })

  it('i returns to the prompt, even when it and the next letters could start a command', () => {
    let state = type('\x1b')
    for (const [at, char] of [...'istatus'].entries()) state = type(char, state, { nowMs: at * 300 })
    expect(state.editor.line).toBe('status')
  })

  it('input faster than human typing becomes a prompt line, whatever it spells', () => {
    expect(type('kx n1', type('\x1b')).editor.line).toBe('kx n1')
    const burst = type('r', type('x', type('\x1b'), { nowMs: 100 }), { nowMs: 105 })
    expect([submitted(burst), burst.editor.line]).toEqual([[], 'xr'])
    const byHand = type('r', type('x', type('\x1b'), { nowMs: 100 }), { nowMs: 400 })
    expect([submitted(byHand), byHand.letter?.command]).toEqual([['kill n4'], 'restart n4'])
  })

  it.each([
    ['pressed slowly', [...'kkkj'], 300],
    ['held', [...'kkkj'], 10],
    ['in bursts', ['k', 'kkj'], 0],
  ])('j and k, %s, move the selection and run nothing', (_, inputs, intervalMs) => {
    const state = inputs.reduce((now, text, at) => type(text, now, { nowMs: at * intervalMs }), type('\x1b'))
    expect([state.focus, state.node, state.editor.line, submitted(commitHotkey(state))]).toEqual(['nodes', 'n2', '', []])
  })

  it('x kills the node that k has selected', () => {
    const moved = type('k', type('\x1b'))
    const killed = type('j', type('x', moved, { nowMs: 300 }), { nowMs: 600 })
    expect([submitted(killed), killed.focus, killed.node]).toEqual([['kill n3'], 'nodes', 'n4'])
  })

  it('s wakes a sleeping node', () => {
    const asleep = healthyScene.nodes.map((node) => ({ ...node, state: node.id === 'n4' ? ('asleep' as const) : node.state }))
    expect(submitted(commitHotkey(type('s', type('\x1b'), { nodes: asleep })))).toEqual(['wake n4'])
  })

  it('p heals an isolated node, and isolates any other node', () => {
    const plan = new NetworkPlan()
    for (const { id } of healthyScene.nodes) plan.addEndpoint(id)
    plan.isolate(['n4'])
    const impairedLinks = new LinkFaultSampler().sample(plan)?.bent ?? []
    expect(submitted(commitHotkey(type('p', type('\x1b'), { impairedLinks })))).toEqual(['heal'])
    expect(submitted(commitHotkey(type('p', type('\x1b\x1b[A'), { impairedLinks })))).toEqual(['isolate n3'])
  })

  it('an unbound letter shows a hint and does nothing', () => {
    const state = type('z', type('\x1b'))
    expect([state.hint?.text, submitted(state)]).toEqual(['z does nothing here; press i to type, or ? for help', []])
  })

  it('i followed by a command in one burst submits the command', () => {
    expect(submitted(type('iget x\r', type('\x1b')))).toEqual(['get x'])
  })

  it('in another view, first returns to the lab view', () => {
    const state = type('\x1b', type('2\x1b'))
    expect([state.view, state.focus]).toEqual(['1', 'nodes'])
  })
})

describe('scrolling', () => {
  it('stops at the oldest row, and End on an empty line returns to the newest', () => {
    const back = type('\x1b[5~\x1b[5~\x1b[5~\x1b[5~')
    expect(viewState(back).scroll).toBe(25)
    expect(viewState(type('\x1b[6~', back)).scroll).toBe(15)
    expect(viewState(type('\x1b[F', back)).scroll).toBe(0)
  })

  it('a top-anchored view scrolls downwards', () => {
    const reach = (): ReturnType<KeyContext['scrollRange']> => ({ begins: 'top', extent: 12 })
    expect(viewState(type('2\x1b[6~\x1b[6~', undefined, { scrollRange: reach })).scroll).toBe(12)
    expect(viewState(type('2\x1b[5~', undefined, { scrollRange: reach })).scroll).toBe(0)
  })

  it.each([
    ['a paste', '\x1b[200~put x 1\nget x\n\x1b[201~'],
    ['a paste while a node is selected', '\x1b[200~get x\n\x1b[201~', 'nodes' as const],
    ['a key that changes the speed', '-'],
  ])('%s resets the scroll position', (_, keys, focus: ScreenState['focus'] = 'prompt') => {
    expect(viewState(type(keys, { ...type('\x1b[5~'), focus }, { speed: 1 })).scroll).toBe(0)
  })

  it('a paste closes an open answer only if it submits a line', () => {
    const open: ScreenState = { ...initialScreenState([]), answer: { type: 'command', line: 'check', sinceMs: 0, outcome: null } }
    expect(type('\x1b[200~get x\n\x1b[201~', open).answer).toBeNull()
    expect(type('\x1b[200~get x\x1b[201~', open).answer).toBe(open.answer)
  })

  it('submitting a command resets the scroll position', () => {
    expect(viewState(type('get x\r', type('\x1b[5~'))).scroll).toBe(0)
  })
})

describe('global keys', () => {
  it.each(['', '\x1b', '?', '2/abc'])('ctrl-c after %j interrupts', (before) => {
    const [, effects] = takeEffects(type('\x03', type(before)).editor)
    expect(effects.map((effect) => effect.type)).toEqual(['interrupt'])
  })
})

describe('the node view', () => {
  const selected = type('\x1b', type('3'))
  const opened = type('\r', selected)

  it('opens with Enter, follows the arrows, and Esc returns to the earlier view', () => {
    expect(type('\x1b[B', opened)).toMatchObject({ view: NODE_VIEW, node: 'n5', focus: 'nodes' })
    expect(type('\x1b', opened)).toMatchObject({ view: '3', node: 'n4', focus: 'nodes' })
  })

  it('stays open while a command is typed, until Esc', () => {
    const typed = type('get x\r', type('i', opened))
    expect([typed.view, submitted(typed), type('\x1b', typed).view]).toEqual([NODE_VIEW, ['get x'], '3'])
  })

  it('does not open if the prompt has text, or if Enter confirms a hotkey', () => {
    expect(type('\r', type('\x1b', type('get')))).toMatchObject({ view: '1', focus: 'prompt' })
    const killed = type('\r', type('x', selected))
    expect([killed.view, killed.focus, submitted(killed)]).toEqual(['3', 'prompt', ['kill n4']])
  })
})
