/** Tests the full screen on a terminal emulator, with a fake lab whose answers the test controls. */

import { afterEach, describe, expect, it, vi } from 'vitest'
import type { Scene } from '../../../src/events/scene/scene.ts'
import { LabScreen } from '../../../src/tui/screen/lab-screen-controller.ts'
import { LiveSceneSource } from '../../../src/tui/screen/live-scene-source.ts'
import type { Area, Guide } from '../../../src/tui/screen/types.ts'
import { OpeningLab } from '../../../src/tui/session/starting-lab-proxy.ts'
import type { Key } from '../../../src/tui/terminal/key-parser.ts'
import { views } from '../../../src/tui/views/registry.ts'
import { UsageError } from '../../../src/util/usage-error.ts'
import { eventually } from '../../wait.ts'
import { ScreenTerminal } from '../emulated-terminal.ts'
import { FakeLab, healthyScene, ok } from '../fake-lab.ts'

const open: LabScreen[] = []

function start(size: Area = { columns: 100, rows: 26 }, guide: Guide | null = null, lab = new FakeLab()) {
  const terminal = new ScreenTerminal(size)
  const remembered: string[] = []
  const failed: unknown[] = []
  const screen = new LabScreen(lab, terminal, {
    source: new LiveSceneSource(lab, () => 0),
    failed: (error) => {
      failed.push(error)
      screen.leave(1)
    },
    history: ['put city Bergen'],
    style: { colour: true, ascii: false },
    locals: new Map([['labs', async () => ['leader.md  The first leader']]]),
    views,
    guide,
    lessons: {
      whyNot: async (name) => (['election/first-leader', 'my lab.md'].includes(name) ? null : new UsageError(`there is no ${name}`)),
    },
    remember: (line) => void remembered.push(line),
    // Freeze the clock, so that a slow machine cannot add seconds to the displayed waiting times. The frame writer's timers still run.
    now: () => 0,
  })
  open.push(screen)
  const ended = screen.run()
  const rows = (): readonly string[] => terminal.cells.rows()
  /** Waits until the visible screen matches `what`. Tests wait on this instead of on raw output or fixed delays. */
  const sees = (what: RegExp): Promise<void> => eventually(() => expect(rows().join('\n')).toMatch(what), 10)
  return { lab, terminal, screen, ended, failed, remembered, rows, sees }
}

afterEach(() => {
  for (const screen of open.splice(0)) screen.leave(0)
})

describe('a long answer at 80 by 24', () => {
  const SMALL = { columns: 80, rows: 24 }
  const value = Array.from({ length: 60 }, (_, at) => `line ${at}.`).join('\n')
  const [UP, DOWN] = ['\x1b[A', '\x1b[B']
  const lesson = (pressed: Key[], more: Partial<Guide> = {}): Guide => ({
    rows: () => [[{ text: 'The lesson', tone: 'bold' }]],
    ghost: null,
    keys: 'Enter runs the step',
    key: (key) => key.type === 'key' && pressed.push(key) > 0,
    line: () => false,
    interrupt: () => false,
    listen: () => () => {},
    summary: () => [],
    ...more,
  })
  const opened = async (guide: Guide | null = null) => {
    const started = start(SMALL, guide, new FakeLab({ log: ok({ value }), 'get city': ok({ value: 'Oslo' }) }))
    started.terminal.type('log\r')
    await started.sees(/^ ❯ log .*↓ more\n.*line 0\.\n(.*\n){16} line 17\.\n❯/m)
    return started
  }

  it('opens at its first row, and scrolls with the arrows, the wheel, Space, Home and End', async () => {
    const { terminal, sees, rows } = await opened()
    for (const [keys, first] of [
      [DOWN, 1],
      [DOWN.repeat(3), 4],
      [UP, 3],
      ['\x1b[6~', 20],
      [' ', 37],
      ['\x1b[F', 42],
    ] as const) {
      terminal.type(keys)
      await sees(new RegExp(`more\\n line ${first}\\.`))
    }
    terminal.type('\x1b[H')
    await sees(/line 0\./)
    expect(rows()[21]).not.toContain('log')
  })

  it('stays open while a command is typed, and closes when it is entered', async () => {
    const { terminal, sees } = await opened()
    terminal.type('get city')
    await sees(/line 17\.\n❯ get city/)
    terminal.type('\r')
    await sees(/node state[\s\S]*❯ get city {2}→ Oslo/)
  })

  it('is filtered with /, and closed with Esc', async () => {
    const { terminal, sees } = await opened()
    terminal.type('/9.\r')
    await sees(/line 9\.\n line 19\./)
    terminal.type('\x1b')
    await sees(/node state[\s\S]*line 58\.\n +line 59\./)
  })

  it('keeps a half-typed line when it arrives late, and does not open after a newer command', async () => {
    const { lab, terminal, sees } = start(SMALL)
    terminal.type('log\r')
    terminal.type('check\r')
    terminal.type('get ci')
    await eventually(() => expect(lab.asked).toEqual(['log', 'check']))
    lab.answer('log', ok({ value }))
    await sees(/node state[\s\S]*line 59\./)
    lab.answer('check', ok({ value }))
    await sees(/^ ❯ check .*↓ more[\s\S]*^❯ get ci/m)
  })

  it('covers a lesson, which does not get the Enter that closes it', async () => {
    const pressed: Key[] = []
    const { terminal, sees } = await opened(lesson(pressed))
    terminal.type('\r')
    await sees(/The lesson/)
    expect(pressed).toEqual([])
  })

  it('once it is closed, the wheel scrolls the transcript and one arrow recalls the last command', async () => {
    const { terminal, sees, rows } = await opened()
    terminal.type('\r')
    await sees(/line 59\./)
    terminal.type(UP.repeat(3))
    await sees(/line 56\.\n❯/)
    expect(rows()[21]).toBe('❯ put city Oslo')
    terminal.type(UP)
    await sees(/line 56\.\n❯ log/)
  })

  it('a lesson that repeats earlier sections shows only their failures', async () => {
    const { lab, sees, rows } = start({ columns: 140, rows: 40 }, lesson([], { isRebuilding: true }))
    lab.say({ time: 1, type: 'note', text: 'an earlier step' })
    lab.say({ time: 2, type: 'note', text: 'a broken rule', failed: true })
    await sees(/a broken rule/)
    expect(rows().join('\n')).not.toContain('an earlier step')
  })
})

describe('the lab on a screen of 100 by 26', () => {
  it('starts with the banner, the nodes and a prompt with the first suggestion and the cursor in place', async () => {
    const { terminal, sees, rows } = start()
    await sees(/Five servers agree on one store/)
    expect(rows()[23]).toBe('❯ put city Oslo')
    expect(terminal.cells.cursor()).toEqual({ row: 23, column: 2 })
  })

  it('after PgUp the scroll position holds as events arrive; End returns to the newest', async () => {
    const value = Array.from({ length: 60 }, (_, at) => `line ${at}.`).join('\n')
    const { lab, terminal, sees, rows } = start(undefined, null, new FakeLab({ log: ok({ value }) }))
    terminal.type('log\r')
    await sees(/line 0\./)
    terminal.type('\r')
    await sees(/line 59\./)
    terminal.type('\x1b[5~')
    await eventually(() => expect(rows().join('\n')).not.toContain('line 59.'))
    const read = rows().filter((row) => row.includes('line '))
    lab.say({ time: 2e9, type: 'note', text: 'something happened' })
    terminal.type('x')
    await sees(/^❯ x/m)
    expect(rows().filter((row) => row.includes('line '))).toEqual(read)
    terminal.type('\x7f\x1b[F')
    await sees(/something happened/)
  })

  it("a lesson's scripted command counts as the user's, and a typed command counts once", async () => {
    const { lab, terminal, screen, sees } = start()
    const told = (command: string, by = {}): void => {
      lab.say({ time: 1, type: 'command', text: command, author: 'person', ...by })
      lab.say({ time: 2, type: 'answer', command, author: 'person', answer: ok(), ...by })
    }
    told('put city Oslo', { scripted: true })
    terminal.type('get city\r')
    await sees(/get city {2}…/)
    told('get city')
    lab.answer('get city', ok({ value: 'Oslo' }))
    await sees(/get city {2}→ Oslo/)
    expect(screen.counts).toMatchObject({ ok: 2, refused: 0 })
  })

  it('typing goes on while an operation is pending, which then completes in place', async () => {
    const { lab, terminal, sees, remembered } = start()
    terminal.type('put city Oslo\r')
    terminal.type('get ci')
    await sees(/❯ put city Oslo {2}…\n❯ get ci/)
    expect(terminal.cells.cursor()).toEqual({ row: 23, column: 8 })
    lab.answer('put city Oslo', ok({ node: 'n4', ms: 12 }))
    await sees(/❯ put city Oslo {2}→ ok {2}n4 12 ms\n❯ get ci/)
    expect(remembered).toEqual(['put city Oslo'])
  })

  it('suggests the next command, and the right arrow accepts it', async () => {
    const { lab, terminal, sees } = start()
    await sees(/❯ put city Oslo\n/)
    terminal.type('\x1b[C\r')
    await eventually(() => expect(lab.asked).toEqual(['put city Oslo']))
    await sees(/❯ kill leader\n/)
  })

  it('suggests the correction of a refused line, until the next line', async () => {
    const { lab, terminal, sees } = start()
    terminal.type('stop n2\r')
    await eventually(() => expect(lab.asked).toEqual(['stop n2']))
    lab.waiting.pop()?.reject(new UsageError('unknown command', undefined, 'kill n2'))
    await sees(/❯ kill n2\n/)
    terminal.type('\x1b[C\r')
    await eventually(() => expect(lab.asked).toEqual(['stop n2', 'kill n2']))
    await sees(/❯ put city Oslo\n/)
    terminal.type('help kil\r')
    await eventually(() => expect(lab.asked).toContain('help kil'))
    lab.answer('help kil', { status: 'refused', correction: 'help kill', ms: 0 })
    await sees(/❯ help kill\n/)
  })

  it('lines of one burst run one after the other; the next waits for the answer', async () => {
    const { lab, terminal } = start()
    terminal.type('put a 1\rput b 2\r')
    await eventually(() => expect(lab.asked).toEqual(['put a 1']))
    lab.answer('put a 1', ok())
    await eventually(() => expect(lab.asked).toEqual(['put a 1', 'put b 2']))
  })

  it("a paste's unterminated last line waits for the earlier pasted lines when Enter is pressed", async () => {
    const { lab, terminal, sees } = start()
    terminal.type('\x1b[200~put a 1\rget a\x1b[201~')
    await eventually(() => expect(lab.asked).toEqual(['put a 1']))
    terminal.type('\r')
    terminal.type('get b\r')
    await sees(/❯ get a {2}…\n❯ get b {2}…/)
    expect(lab.asked, 'a line of its own joins the queue').toEqual(['put a 1'])
    lab.answer('put a 1', ok())
    await eventually(() => expect(lab.asked).toEqual(['put a 1', 'get a']))
    lab.answer('get a', ok())
    await eventually(() => expect(lab.asked).toEqual(['put a 1', 'get a', 'get b']))
  })

  it('lines typed before the lab opens run in order, and quit does not wait for them', async () => {
    let opens = (): void => {}
    const opened = new Promise<void>((resolve) => {
      opens = resolve
    })
    const { lab, terminal } = start(undefined, null, Object.assign(new FakeLab(), { opened }))
    for (const line of ['put a 1', 'get a']) terminal.type(`${line}\r`)
    opens()
    await eventually(() => expect(lab.asked).toEqual(['put a 1']))
    lab.answer('put a 1', ok())
    await eventually(() => expect(lab.asked).toEqual(['put a 1', 'get a']))
    const slow = start(undefined, null, Object.assign(new FakeLab(), { opened: new Promise(() => {}) }))
    for (const line of ['put a 1', 'quit']) slow.terminal.type(`${line}\r`)
    expect(await slow.ended).toBe(0)
  })

  it('an error names the unknown word, and the screen handles labs itself', async () => {
    const { terminal, sees } = start()
    terminal.type('gte city\r')
    await sees(/❯ gte city {2}→ unknown command "gte", did you mean get\?/)
    terminal.type('labs\r')
    await sees(/❯ labs {2}→ leader\.md {2}The first leader/)
  })

  it('learn opens a menu even if it is short, and Enter plays the selected lesson', async () => {
    const { lab, terminal, screen, ended, sees } = start()
    terminal.type('learn\r')
    await eventually(() => expect(lab.asked).toEqual(['learn']))
    const entries = ['election/first-leader', 'my lab.md'].map((lesson, line) => ({ lesson, line }))
    lab.answer('learn', ok({ value: 'first\nsecond', isReport: true, menu: { entries, suggested: 0 } }))
    await sees(/▸first/)
    terminal.type('\x1b[B\r')
    expect([await ended, screen.lesson]).toEqual([0, 'my lab.md'])
  })

  it('play exits to an existing lesson, and stays open for an unknown one', async () => {
    const { lab, terminal, screen, ended, sees } = start()
    terminal.type('play elections\r')
    await sees(/❯ play elections {2}→ there is no elections/)
    expect(screen.leaving).toBe(false)
    terminal.type('play election/first-leader\r')
    expect(await ended).toBe(0)
    expect(screen.lesson).toBe('election/first-leader')
    expect(lab.asked).toEqual([])
  })

  it('the key - asks for slow motion on an empty line, and is text in a command', async () => {
    const { lab, terminal, sees } = start()
    terminal.type('-')
    await sees(/❯ speed 1\/20/)
    terminal.type('add x -1\r')
    await sees(/❯ add x -1 {2}/)
    expect(lab.asked).toEqual(['speed 1/20', 'add x -1'])
  })

  it('play accepts a quoted lesson name and a trailing comment', async () => {
    for (const [line, lesson] of [
      ['play "my lab.md"', 'my lab.md'],
      ['play election/first-leader # now', 'election/first-leader'],
    ]) {
      const { terminal, screen, ended } = start()
      terminal.type(`${line}\r`)
      expect(await ended).toBe(0)
      expect(screen.lesson).toBe(lesson)
    }
  })

  it('completion candidates appear below the prompt without moving it', async () => {
    const { terminal, sees, rows } = start()
    terminal.type('p\t')
    await sees(/❯ p.*\n {2}partition {2}promote {2}put/)
    expect(rows()[23]).toMatch(/^❯ p/)
  })

  it('a hotkey in the node list runs its command and shows it', async () => {
    const { lab, terminal, sees } = start()
    terminal.type('\x1b')
    await sees(/▸ ★ n4/)
    terminal.type('x')
    await eventually(() => expect(lab.asked).toEqual(['kill n4']))
    lab.answer('kill n4', ok({ text: 'killed n4; undo: restart n4' }))
    await sees(/❯ kill n4 {2}→ ok killed n4; undo: restart n4/)
  })

  it('events are shown, the first fault hides the banner, and health shows its reason', async () => {
    const { lab, sees, rows } = start()
    await sees(/Five servers/)
    lab.scene = { ...healthyScene, faultCount: 1, faults: ['n4 dead'], observed: { state: 'degraded', why: 'n4 is silent', sinceNs: 2e9 } }
    lab.say({ time: 1.2e9, type: 'fault' })
    lab.say({ time: 1.3e9, type: 'health', text: 'degraded: n4 is silent', which: 'observed', state: 'degraded' })
    await sees(/ ◐ degraded {2}n4 is silent[\s\S]*1\.3s ◐ degraded: n4 is silent/)
    expect(rows().join('\n')).not.toContain('Five servers')
  })

  it('a frozen display does not update while commands are answered', async () => {
    const { lab, terminal, sees } = start()
    await sees(/● healthy/)
    terminal.type(' ')
    await sees(/frozen, 0 s behind/)
    lab.scene = { ...healthyScene, nowNs: 6e9, observed: { state: 'unhealthy', why: 'nobody answers', sinceNs: 2e9 } }
    terminal.type('get city\r')
    lab.say({ time: 6e9, type: 'note', text: 'something happened' })
    await sees(/● healthy[\s\S]*frozen, 5 s behind[\s\S]*❯ get city/)
    terminal.type(' ')
    await sees(/✗ unhealthy/)
  })

  it('a frozen display is unfrozen when its run is discarded', async () => {
    const { lab, terminal, sees } = start()
    lab.scene = { ...healthyScene, nowNs: 300e9 }
    lab.say({ time: 300e9, type: 'tempo' })
    terminal.type(' ')
    await sees(/frozen, 0 s behind/)
    lab.scene = { ...healthyScene, nowNs: 1e9, observed: { state: 'degraded', why: 'a new run', sinceNs: 0 } }
    lab.say({ time: 1e9, type: 'tempo' })
    await sees(/◐ degraded {2}a new run/)
  })

  it('a render error exits with the error and restores the terminal instead of hanging', async () => {
    for (const scene of [
      { ...healthyScene, healthTimeline: null },
      { ...healthyScene, nodes: [{ id: 'n1' }] },
    ] as unknown as Scene[]) {
      const { lab, terminal, ended, failed, sees } = start()
      await sees(/● healthy/)
      lab.scene = scene
      lab.say({ time: 1e9, type: 'tempo' })
      expect(await ended).toBe(1)
      expect(String(failed[0])).toMatch(/TypeError/)
      expect(terminal.started).toBe(false)
      expect(lab.closed).toBe(1)
    }
  })

  it("shows this lab's dashboard command only in help, also through the proxy of a starting lab", async () => {
    const lab = new FakeLab()
    lab.dashboard = { command: 'splitbrain top --lab 4711', words: 'splitbrain top --lab 4711 (in another terminal)' }
    const opening = new OpeningLab(Promise.resolve(lab), healthyScene, () => {})
    expect(opening.dashboard).toBeNull()
    await opening.opened
    expect(opening.dashboard).toEqual(lab.dashboard)
    const { terminal, sees, rows } = start({ columns: 80, rows: 24 }, null, lab)
    await sees(/healthy/)
    expect(rows().join('\n')).not.toContain('--lab 4711')
    terminal.type('?')
    await sees(/^ +dashboard +in another terminal: splitbrain top --lab 4711$/m)
  })

  it('a long dashboard command is shown in full on its own row in help', async () => {
    const lab = new FakeLab()
    const command = 'node /home/ann/courses/distributed/splitbrain/bin/splitbrain.js top --lab 4711'
    lab.dashboard = { command, words: command }
    const { terminal, sees } = start({ columns: 80, rows: 24 }, null, lab)
    terminal.type('?')
    await sees(new RegExp(`^ +dashboard +in another terminal:\\n +${command}$`, 'm'))
  })

  it('a digit opens a view, and Esc twice returns to the lab view', async () => {
    const { terminal, sees } = start()
    terminal.type('6')
    await sees(/invariants/)
    terminal.type('\x1b')
    await sees(/ n4\n\n ↑↓ node/)
    terminal.type('\x1b')
    await sees(/node state role/)
  })

  it('nothing is written while nothing changes', async () => {
    const { lab, terminal, sees } = start()
    await sees(/❯ put city Oslo/)
    const before = terminal.written
    const reads = vi.fn(() => healthyScene)
    Object.defineProperty(lab, 'scene', { get: reads })
    lab.say({ time: 1e9, type: 'tempo' })
    // Wait until the scene has been read for the event, and again for the redraw on the next one-second tick.
    await eventually(() => expect(reads.mock.calls.length).toBeGreaterThan(2))
    expect(terminal.written).toBe(before)
  })
})

describe('after a resize', () => {
  it('the screen is filled from first row to last, with one prompt and every answer', async () => {
    const { lab, terminal, rows, sees } = start()
    for (let index = 0; index < 4; index++) lab.known.set(`put k${index} v`, ok())
    for (let index = 0; index < 4; index++) terminal.type(`put k${index} v\r`)
    await sees(/❯ put k3 v {2}→ ok/)
    for (const size of [
      { columns: 50, rows: 16 },
      { columns: 40, rows: 10 },
      { columns: 130, rows: 40 },
      { columns: 80, rows: 24 },
    ]) {
      terminal.resize(size)
      await eventually(() => {
        expect(rows().filter((row) => /^ ● healthy/.test(row))).toHaveLength(1)
        expect(rows().filter((row) => /^❯ put k3 v {2}→ ok/.test(row))).toHaveLength(1)
        expect(terminal.cells.cursor()).toEqual({ row: size.rows - (size.rows >= 12 ? 3 : 2), column: 2 })
        expect(rows().every((row) => row.length <= size.columns)).toBe(true)
      }, 10)
    }
  })
})

describe('a guide', () => {
  it('can open a view, and a digit switches away from it', async () => {
    const nothing = { key: () => false, line: () => false, interrupt: () => false, listen: () => () => {}, summary: () => [] }
    const { terminal, sees } = start(undefined, { ...nothing, rows: () => [], ghost: null, keys: '', view: '3' })
    await sees(/the lesson shows view 3/)
    terminal.type('1')
    await sees(/node state role/)
  })

  it('receives keys on an empty line and the lines it accepts; the prompt gets the rest', async () => {
    const heard: string[] = []
    const guide: Guide = {
      rows: () => [[{ text: 'Read this.', tone: 'bold' }]],
      ghost: null,
      keys: 'Enter continues',
      key: (key) => {
        if (key.type !== 'key' || key.name !== 'enter') return false
        heard.push(key.name)
        return true
      },
      line: (text) => text === 'r' && heard.push(text) > 0,
      interrupt: () => false,
      listen: () => () => {},
      summary: () => [],
    }
    const { lab, terminal, sees } = start(undefined, guide)
    await sees(/Read this\.[\s\S]*Enter continues/)
    terminal.type('\r')
    terminal.type('get x\r')
    terminal.type('r\r')
    terminal.type('restart n1\r')
    await eventually(() => expect(lab.asked).toEqual(['get x', 'restart n1']))
    expect(heard).toEqual(['enter', 'r'])
  })
})

describe('ctrl-c, ctrl-d, ctrl-z', () => {
  it("ctrl-c clears the line first, then stops the guide's block, then a command", async () => {
    let running = true
    const stops = (): boolean => {
      const stopped = running
      running = false
      return stopped
    }
    const guide: Guide = {
      rows: () => [],
      ghost: null,
      keys: '',
      key: () => false,
      line: () => false,
      interrupt: stops,
      listen: () => () => {},
      summary: () => [],
    }
    const { lab, terminal, ended, sees } = start(undefined, guide)
    terminal.type('put a 1\r')
    await eventually(() => expect(lab.asked).toEqual(['put a 1']))
    terminal.type('half')
    terminal.type('\x03')
    expect(running).toBe(true)
    for (const key of ['x', '\x7f', '\x03']) terminal.type(key)
    expect(running).toBe(false)
    await sees(/❯ put a 1 {2}…[\s\S]*ctrl-c again quits/)
    for (const key of ['x', '\x7f', '\x03']) terminal.type(key)
    await sees(/❯ put a 1 {2}→ unknown \(stopped\)/)
    terminal.type('\x03')
    expect(await ended).toBe(130)
  })

  it('one ctrl-c clears the line and warns, a second exits with 130', async () => {
    const { lab, terminal, ended, sees } = start()
    terminal.type('half a line')
    terminal.type('\x03')
    await sees(/❯ put city Oslo\n {2}ctrl-c again quits/)
    expect(lab.closed).toBe(0)
    terminal.type('\x03')
    expect(await ended).toBe(130)
    expect(lab.closed).toBe(1)
    expect(terminal.started).toBe(false)
  })

  it('a key between two ctrl-c presses cancels the exit', async () => {
    const { lab, terminal, sees } = start()
    terminal.type('\x03')
    terminal.type('x')
    terminal.type('\x03')
    await sees(/ctrl-c again quits/)
    expect(lab.closed).toBe(0)
  })

  it('ctrl-c stops the newest command and the rest of its script', async () => {
    const { lab, terminal, sees } = start()
    terminal.type('put a 1\r')
    terminal.type('put b 1\rput c 1\r')
    await eventually(() => expect(lab.asked).toEqual(['put a 1', 'put b 1']))
    terminal.type('\x03')
    await sees(/❯ put a 1 {2}…\n❯ put b 1 {2}→ unknown \(stopped\).*\n❯ put c 1 {2}→ refused: stopped before it began/)
    lab.answer('put a 1', ok())
    await sees(/❯ put a 1 {2}→ ok/)
    expect(lab.asked).not.toContain('put c 1')
  })

  it('ctrl-d on an empty line and quit both exit with 0', async () => {
    for (const keys of ['\x04', 'quit\r']) {
      const { terminal, ended } = start()
      terminal.type(keys)
      expect(await ended).toBe(0)
      expect(terminal.started).toBe(false)
    }
  })

  it("ctrl-z releases the terminal; resuming takes it back and repaints over the shell's output", async () => {
    const { terminal, sees, rows } = start()
    terminal.type('half')
    await sees(/❯ half/)
    terminal.type('\x1a')
    expect(terminal.started).toBe(false)
    terminal.write('\x1b[H[1]+  Stopped\r\n$ fg\r\n')
    terminal.suspended?.()
    expect(terminal.started).toBe(true)
    await eventually(() => expect(rows()[0]).toMatch(/^ ● healthy/))
    expect(rows().join('\n')).not.toContain('Stopped')
    await sees(/❯ half/)
  })
})
