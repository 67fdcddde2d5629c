/**
 * Compares the page's client and its records with a model, over generated visits. The worker is a stand-in that only records inputs.
 * Each answer is a new number, so the model needs to know no run: only the numbers that must be kept, and the student's latest place.
 */
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { linkOf } from '../../../src/browser-lab/run/link.ts'
import { LabClient } from '../../../src/browser-lab/ui/lab-client.ts'
import { repetitions } from '../../depth.ts'
import { stubStorage } from './fake-storage.ts'

vi.mock('../../../src/browser-lab/ui/terminal/terminal-pane.ts', () => ({ TerminalPane: class {} }))

const TURNED_CARDS = 10
const answersIn = (text: string): number[] => [...text.matchAll(/choose=\d+:(\d+)/g)].map(([, answer]) => Number(answer))

function fakeWorker(queue: (() => void)[]) {
  let run: { setup: object; inputs: object[] }
  const post = (data: object) => queue.push(() => worker.onmessage({ data }))
  const show = (index: number) => post({ type: 'lesson', view: { index, mode: run.setup.inMode ?? 'raft', direction: { views: [] } } })
  const recording = (inputs = run.inputs) => ({
    ...run,
    inputs,
    untilMs: inputs.length * 20 + 20,
    origin: { build: '1', hash: '0'.repeat(16) },
  })
  const give = (input: object) => {
    run.inputs.push({ ...input, atMs: run.inputs.length * 20 + 20 })
    post({ type: 'checkpoint', fragment: linkOf(recording()), isComplete: false, result: null })
  }
  const worker = {
    terminate() {},
    postMessage({ type, request, action }) {
      if (type === 'open') {
        const { card = 0, jump, next } = request
        run = { setup: request.recording.setup, inputs: [...request.recording.inputs] }
        show(card)
        post({ type: 'ready', differs: false })
        if (jump > card) give({ type: 'pass' })
        if (jump !== undefined) show(jump)
        if (next?.press) give(next.press)
      } else if (action?.jump !== undefined) show(action.jump)
      else if (action?.inPast) post({ type: 'reopen', request: { recording: recording(run.inputs.slice(0, -1)), next: action } })
      else if (action?.press) give(action.press)
      else if (action?.end) post({ type: action.end, why: 'a limit' })
    },
  }
  return worker
}

function openTab(fragment: string) {
  const queue: (() => void)[] = []
  const client = new LabClient({ content: { files: { 'labs/a.md': '# A' }, modes: [] }, startWorker: () => fakeWorker(queue) })
  const act = (action: (client: LabClient) => void) => {
    action(client)
    while (queue.length > 0) queue.shift()()
  }
  act(() => client.openLink(fragment))
  return {
    client,
    act,
    send: (action: object) => act(() => client.send({ type: 'lesson', action })),
    place: () => ({ answers: answersIn(client.state.saved.fragment), card: client.state.lesson.index, mode: client.state.lesson.mode }),
  }
}

const KINDS = 'turn turn answer answer answerInPast close continue laterCard anyLink reload switchMode startAgain stop crash fill'.split(
  ' ',
)
const steps = fc.array(
  fc.record({
    kind: fc.constantFrom(...KINDS),
    tab: fc.nat(2),
    card: fc.nat(TURNED_CARDS - 1),
    mode: fc.constantFrom('raft', 'dynamo'),
  }),
  { maxLength: 40, size: 'max' },
)

it('keeps each answer until "Start again", and continues at the latest place', { timeout: 120_000 }, async () => {
  vi.stubGlobal('document', { addEventListener() {} })
  vi.stubGlobal('location', { pathname: '/page.html' })
  const visit = fc.property(steps, (all) => {
    const { items, quota } = stubStorage()
    const tabs = []
    const kept = new Set<number>()
    /** The tab with the latest stored change, and its place. Null if the model cannot tell which run is the latest. */
    let latest = null
    const changed = (tab) => {
      expect(tab.client.state.hasUnstoredWork).toBe(quota.isFull)
      latest = quota.isFull ? null : { tab, place: tab.place() }
      for (const answer of latest?.place.answers ?? []) kept.add(answer)
    }
    for (const [number, { kind, tab: at, card, mode }] of all.entries()) {
      const tab = tabs[at]
      const press = { type: 'choose', index: number }
      if (kind === 'fill') quota.isFull = !quota.isFull
      else if (kind === 'laterCard') {
        const before = { ...items }
        tabs[at] = openTab(`lesson=a&mode=${mode}&card=${TURNED_CARDS + number + 1}`)
        expect([{ ...items }, tabs[at].place().answers]).toEqual([before, []])
        if (kept.size > 0) expect(tabs[at].client.state.offeredRun).not.toBeNull()
      } else if (kind === 'anyLink') {
        tabs[at] = openTab(`lesson=a&mode=${mode}&card=${card + 1}`)
        expect(tabs[at].place()).toMatchObject({ card, mode })
        latest = null
      } else if (kind === 'continue' || tab === undefined) {
        tabs[at] = openTab('lesson=a')
        if (latest !== null) expect(tabs[at].place()).toEqual(latest.place)
        if (latest !== null) latest.tab = tabs[at]
      } else if (kind === 'close') tabs[at] = undefined
      else if (kind === 'stop' || kind === 'crash') {
        tab.send({ end: kind === 'stop' ? 'stopped' : 'closed' })
        tabs[at] = undefined
      } else if (kind === 'answer' || kind === 'answerInPast') {
        tab.send({ press, inPast: kind === 'answerInPast' })
        expect(tab.place().answers.at(-1)).toBe(number)
        changed(tab)
      } else if (kind === 'turn') {
        const isTurned = tab.place().card !== card
        tab.send({ jump: card })
        if (isTurned && latest?.tab === tab) changed(tab)
        else if (isTurned) latest = null
      } else if (kind === 'startAgain') {
        for (const answer of tab.place().answers) kept.delete(answer)
        tab.act((client) => client.startAgain())
        expect(tab.place()).toMatchObject({ answers: [], card: 0 })
        changed(tab)
      } else {
        const { saved, setup } = tab.client.state
        const before = tab.place()
        tab.act((client) => (kind === 'reload' ? client.openLink(linkOf({ setup, inputs: [] }), saved) : client.switchMode(mode)))
        expect(tab.place()).toMatchObject(kind === 'reload' ? before : { card: before.card, mode })
        latest = null
      }
      expect(answersIn(Object.values(items).join())).toEqual(expect.arrayContaining([...kept]))
    }
  })
  await fc.assert(visit, { numRuns: repetitions(100, 3_000) })
})
