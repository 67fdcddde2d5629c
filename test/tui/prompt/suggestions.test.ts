import { describe, expect, it } from 'vitest'
import type { ImpairedLink } from '../../../src/events/event-types.ts'
import type { NodeScene, Scene } from '../../../src/events/scene/scene.ts'
import { initialEditorState } from '../../../src/tui/prompt/line-editor.ts'
import { bannerLines, ghostText, nextTourStep, tipText, tourSteps } from '../../../src/tui/prompt/suggestions.ts'
import type { TourProgress } from '../../../src/tui/prompt/tour-tracker.ts'
import { healthyScene } from '../fake-lab.ts'

const fresh: TourProgress = { tried: new Set(), checked: false, verdict: null }
const broken = { ...healthyScene, faultCount: 1, faults: ['n4 dead'] }

describe('the banner', () => {
  it('names three things to try until the first fault', () => {
    expect(bannerLines(healthyScene, 120)).toEqual([
      'Five servers agree on one store. Try: put city Oslo · kill leader · get city. New to this? learn',
    ])
    expect(bannerLines(broken, 120)).toEqual([])
  })
})

describe('the next tour step', () => {
  it('is the next of the three suggestions, then the repair, then the check', () => {
    expect(nextTourStep(healthyScene, fresh)).toBe('put city Oslo')
    expect(nextTourStep(broken, { ...fresh, tried: new Set(['put city Oslo', 'kill leader']) })).toBe('get city')
    const all = { ...fresh, tried: new Set(['put city Oslo', 'kill leader', 'get city']) }
    expect(nextTourStep({ ...broken, observed: { state: 'unhealthy', why: '', sinceNs: 0 } }, all)).toBe('recover')
    expect(nextTourStep({ ...broken, faults: [] }, all)).toBe('check')
    expect(nextTourStep({ ...broken, faults: [] }, { ...all, checked: true })).toBe('partition halves')
  })

  it('is a partition after the three suggestions, then heal, then check, then nothing', () => {
    const cut = { from: 'n1', to: 'n2', cut: true, words: 'cut' }
    const impairedLinks = ['n1', 'n2', 'n3'].flatMap((a) =>
      ['n4', 'n5'].flatMap((b) => [
        { ...cut, from: a, to: b },
        { ...cut, from: b, to: a },
      ]),
    )
    const done = ['put city Oslo', 'kill leader', 'get city', 'partition halves']
    const halves = {
      ...broken,
      faults: ['partition n1 n2 n3 | n4 n5'],
      impairedLinks,
      observed: { state: 'degraded', why: '', sinceNs: 0 },
    } as const
    expect(nextTourStep(halves, { ...fresh, tried: new Set(done) })).toBe('heal')
    expect(tipText(halves, fresh)).toMatch(/^each box shows what a client gets/)
    const healed = { ...broken, faults: [] }
    expect(nextTourStep(healed, { ...fresh, tried: new Set([...done, 'heal']) })).toBe('check')
    expect(nextTourStep(healed, { ...fresh, checked: true, tried: new Set([...done, 'heal']) })).toBeNull()
  })

  it('is check as soon as no fault remains, even before the tour ends', () => {
    expect(nextTourStep({ ...broken, faults: [] }, fresh)).toBe('check')
  })

  it('is recover when too few nodes remain to answer', () => {
    const predicted = { state: 'unhealthy', uncertain: false, spare: 0, why: '2 of 5 up' } as const
    expect(nextTourStep({ ...broken, predicted }, fresh)).toBe('recover')
  })

  it('demonstrates a partition where both sides stay available: two writes, then a read after healing', () => {
    const banner = { claim: 'keep each key on three of them', tries: [], partsApart: true } as const
    const cut = (from: string, to: string) => ({ from, to, cut: true, words: 'cut' })
    const predicted = { state: 'unhealthy', uncertain: false, spare: 0, why: '8 of 64 partitions without data' } as const
    const sides = ['n1', 'n2'].flatMap((a) => ['n3', 'n4', 'n5'].flatMap((b) => [cut(a, b), cut(b, a)]))
    const ring = { nodes: healthyScene.nodes.map(({ id }) => id), owners: [], writeSideSize: 2 }
    const apart = { ...broken, banner, predicted, ring, impairedLinks: sides }
    const steps: (string | null)[] = []
    const tried = new Set<string>()
    for (let scene = apart; steps.length < 5;) {
      const step = nextTourStep(scene, { ...fresh, tried })
      steps.push(step)
      for (const { id, line } of tourSteps(scene)) if (line === step) tried.add(id)
      if (step === 'heal') scene = { ...apart, impairedLinks: [], faults: [], predicted: { ...predicted, state: 'unhealthy' } }
    }
    expect(steps).toEqual(['put trip Rome as=c1 via=n1', 'put trip Oslo as=c2 via=n3', 'heal', 'get trip', 'check'])
    expect(tipText(apart, fresh)).toMatch(/^both sides accept writes/)
    const oneLink = { ...apart, impairedLinks: [cut('n1', 'n4'), cut('n4', 'n1')] }
    expect([nextTourStep(oneLink, fresh), tipText(oneLink, fresh)], 'the others still talk with both').toEqual([
      'recover',
      expect.not.stringContaining('each side'),
    ])
  })

  describe('offers conflicting writes only if both would succeed', () => {
    const cuts = (left: readonly string[], right: readonly string[]) =>
      left
        .flatMap((a) => right.flatMap((b) => [[a, b] as const, [b, a] as const]))
        .map(([from, to]) => ({ from, to, cut: true, words: 'cut' }))
    const halves = cuts(['n1', 'n2'], ['n3', 'n4', 'n5'])
    const changed = (id: string, change: Partial<NodeScene>) => broken.nodes.map((node) => (node.id === id ? { ...node, ...change } : node))
    const ringOf = (writeSideSize: number) => ({ nodes: broken.nodes.map(({ id }) => id), owners: [], writeSideSize })
    const banner = { claim: '', tries: [], partsApart: true } as const

    it.each<[string, Partial<Scene>, readonly string[]]>([
      ['a side of one node', { impairedLinks: cuts(['n1'], ['n2', 'n3', 'n4', 'n5']) }, []],
      ['a side of one node, with W = 1', { impairedLinks: cuts(['n1'], ['n2', 'n3', 'n4', 'n5']), ring: ringOf(1) }, ['n1', 'n2']],
      ['a larger quorum', { ring: ringOf(3) }, []],
      ['a dead node on the small side', { nodes: changed('n2', { state: 'dead' }) }, []],
      ['a full disk on the small side', { nodes: changed('n2', { disk: 'full' }) }, []],
      ['a paused node on the large side', { nodes: changed('n3', { state: 'asleep' }) }, ['n1', 'n4']],
      ['three sides', { impairedLinks: [...cuts(['n1'], ['n2', 'n3', 'n4', 'n5']), ...cuts(['n2', 'n3'], ['n4', 'n5'])] }, ['n2', 'n4']],
      ['c1 on the other side', { impairedLinks: [...halves, ...cuts(['c1'], ['n1', 'n2'])] }, ['n3', 'n1']],
    ])('%s', (_, change, coordinators) => {
      const steps = tourSteps({ ...broken, banner, ring: ringOf(2), impairedLinks: halves, ...change })
      expect(steps.flatMap(({ line }) => /via=(\w+)/.exec(line)?.[1] ?? [])).toEqual(coordinators)
    })
  })

  it('is null while the cluster starts', () => {
    expect(nextTourStep({ ...healthyScene, observed: null }, fresh)).toBeNull()
  })
})

describe('ghost text', () => {
  const editor = initialEditorState(['put city Oslo', 'get city', 'put city Bergen'])

  it('is the suggestion on an empty line, otherwise the newest history entry with that prefix', () => {
    expect(ghostText(editor, 'kill leader')).toBe('kill leader')
    expect(ghostText({ ...editor, line: 'put', cursor: 3 }, 'kill leader')).toBe('put city Bergen')
    expect(ghostText({ ...editor, line: 'put', cursor: 1 }, null)).toBeNull()
    expect(ghostText({ ...editor, line: 'zzz', cursor: 3 }, null)).toBeNull()
  })
})

describe('the tip', () => {
  it('shows the remaining fault tolerance and the commands to recover and check', () => {
    expect(tipText({ ...broken, observed: { state: 'degraded', why: '', sinceNs: 0 } }, fresh)).toBe(
      'it can lose 2 more · "recover" undoes everything',
    )
    const lost = { ...healthyScene, ...broken, predicted: { state: 'unhealthy', uncertain: false, spare: 0, why: '2 of 5 up' } } as const
    for (const state of ['degraded', 'healthy'] as const)
      expect(tipText({ ...lost, observed: { state, why: '', sinceNs: 0 } }, fresh)).toBe(
        'too few nodes are available · "recover" undoes everything',
      )
    expect(tipText({ ...broken, faults: [] }, fresh)).toContain('type "check" to test')
    expect(tipText(healthyScene, fresh)).toBe('')
  })

  it('explains each verdict in plain words', () => {
    const tip = (verdict: TourProgress['verdict']): string => tipText({ ...broken, faults: [] }, { ...fresh, checked: true, verdict })
    expect(tip('valid')).toMatch(/^the store kept its guarantees ·/)
    expect(tip('invalid')).toMatch(/^a guarantee was violated/)
    expect(tip('unknown')).toMatch(/^the check could not reach/)
    expect(tip(null)).toBe('')
  })

  it('does not repeat a passed check once operations have followed it', () => {
    const verdicts = [{ check: 'nothing-lost', verdict: 'valid', why: '', upToNs: 1, coverage: 'behind', isRequired: false }] as const
    expect(tipText({ ...broken, faults: [], verdicts }, { ...fresh, checked: true, verdict: 'valid' })).toBe('')
  })

  it('does not claim a full outage when only some keys are or would be unavailable', () => {
    const observed = { state: 'degraded', why: '', sinceNs: 0 } as const
    const predicted = { state: 'degraded', uncertain: false, spare: 0, why: 'g1: 0 of 3 up, 2 needed' } as const
    expect(tipText({ ...broken, observed, predicted }, fresh)).toBe('it can lose no more · "recover" undoes everything')
  })

  it('fits in 80 columns including its margin', () => {
    const mended = { ...broken, faults: [] }
    const judged = (['valid', 'invalid', 'unknown'] as const).map((verdict) => tipText(mended, { ...fresh, checked: true, verdict }))
    for (const tip of [tipText(mended, fresh), ...judged]) expect(tip.length).toBeLessThanOrEqual(78)
  })
})

describe('advice on repairs', () => {
  const observed = { state: 'unhealthy', why: '', sinceNs: 0 } as const
  const withStates = (...states: NodeScene['state'][]): NodeScene[] =>
    healthyScene.nodes.map((node, at) => ({ ...node, state: states[at] ?? 'live' }))
  const linksOfN1 = (fault: Pick<ImpairedLink, 'cut' | 'held' | 'loss'>): ImpairedLink[] =>
    healthyScene.nodes.slice(1).map(({ id }) => ({ from: 'n1', to: id, words: '', ...fault }))
  const commandsIn = (more: Partial<Scene>): readonly string[] => tipText({ ...broken, ...more }, fresh).match(/(?<=")\w+(?=")/g) ?? []

  it('in an outage, names only the repairs of faults that are in force', () => {
    const impairedLinks = linksOfN1({ cut: true })
    expect(commandsIn({ observed, nodes: withStates('dead', 'asleep'), impairedLinks })).toEqual(['restart', 'wake', 'heal', 'recover'])
    expect(commandsIn({ observed, nodes: withStates('dead') })).toEqual(['restart', 'recover'])
    expect(commandsIn({ observed })).toEqual(['recover'])
  })

  it.each([
    [{ cut: true }, 'heal'],
    [{ cut: false, held: true }, 'recover'],
    [{ cut: false, loss: 1 }, 'recover'],
  ])('for sides that links with %j separate, names %s', (fault, command) => {
    const impairedLinks = linksOfN1(fault)
    expect(commandsIn({ impairedLinks })).toEqual([command])
    const next = nextTourStep({ ...broken, impairedLinks }, { ...fresh, tried: new Set(['partition halves']) })
    expect(next).toBe(command === 'heal' ? 'heal' : null)
  })
})

it('points to "why" if elections fail although a majority is up', () => {
  const nodes = broken.nodes.map((node): NodeScene => ({ ...node, weight: 'seek' }))
  const tip = (state: 'degraded' | 'unhealthy'): string => {
    const predicted = { state, uncertain: true, spare: 0, why: '' }
    return tipText({ ...broken, nodes, leader: null, predicted, observed: { state: 'unhealthy', why: '', sinceNs: 0 } }, fresh)
  }
  expect(tip('degraded')).toContain('"why election"')
  expect(tip('unhealthy')).not.toContain('why')
})

describe('the tip after a request', () => {
  const tipAfter = (answer: object | null, later: readonly string[] = [], scene: Scene = broken): string => {
    const request = { atNs: 1, text: 'put a 1', author: 'person', answer, client: 'c0', f: 'put', faultCount: 1 }
    const commands = [request, ...later.map((author) => ({ atNs: 2, text: 'heal', author, answer: null }))]
    return tipText({ ...scene, commands, requests: [request] }, fresh)
  }
  const timeout = { status: 'unknown', code: 'timeout' }

  it('offers why if the request was not served, until the next command of the user', () => {
    const offered = [
      tipAfter(timeout),
      tipAfter({ status: 'fail', code: 'no-quorum' }),
      tipAfter(timeout, ['chaos']),
      tipAfter(timeout, [], { ...broken, faults: [] }),
    ]
    for (const tip of offered) expect([tip.startsWith('"why"'), tip.length <= 78]).toEqual([true, true])
    for (const tip of [
      tipAfter(null),
      tipAfter({ status: 'ok' }),
      tipAfter({ status: 'fail', code: 'conflict' }),
      tipAfter(timeout, ['person']),
    ])
      expect(tip).not.toContain('why')
  })
})
