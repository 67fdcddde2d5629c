/** Tests which parts of a scene go into a snapshot, and that a snapshot always fits the size limit. */
import { describe, expect, it } from 'vitest'
import { MAX_SNAPSHOT_BYTES, parseAttachMessage } from '../../src/lab/attach/attach-protocol.ts'
import { dashboardSceneOf, snapshotLine } from '../../src/lab/attach/scene-snapshot.ts'
import { dashboardScene, fullScene, node, scene, throughput } from './scene-fixtures.ts'

const about = { seq: 4, folder: '/runs/a', nowNs: 0 }

describe('a snapshot', () => {
  it('is a single line that round-trips through the parser', () => {
    const line = snapshotLine(scene, about)
    expect(line.indexOf('\n')).toBe(line.length - 1)
    expect(parseAttachMessage(line)).toEqual({ type: 'snapshot', seq: 4, folder: '/runs/a', scene: dashboardScene() })
  })

  it('stays under 64 kB with 25 nodes after half an hour, and shows all of them', () => {
    const line = snapshotLine(fullScene(25), about)
    expect(Buffer.byteLength(line)).toBeLessThanOrEqual(MAX_SNAPSHOT_BYTES)
    expect(JSON.parse(line).scene.nodes).toHaveLength(25)
  })

  it('of 100 nodes drops old samples to stay within the size limit', () => {
    const line = snapshotLine(fullScene(100), about)
    expect(Buffer.byteLength(line)).toBeLessThanOrEqual(MAX_SNAPSHOT_BYTES)
    const times = JSON.parse(line).scene.throughput.map((point: { atNs: number }) => point.atNs)
    expect(times.at(-1)).toBe(fullScene(100).throughput.at(-1)?.atNs)
  })

  it("never omits a node, however large each node's data is", () => {
    const wordy = Array.from({ length: 8 }, (_, at) => ({ name: `${at}`.repeat(60), value: '€'.repeat(60) }))
    const trouble = { disk: '€'.repeat(80), clock: '€'.repeat(80), facts: wordy }
    for (const more of [{}, trouble]) {
      const { nodes } = fullScene(100)
      const line = snapshotLine({ ...fullScene(100), nodes: nodes.map((one) => ({ ...one, ...more })) }, about)
      expect(Buffer.byteLength(line)).toBeLessThanOrEqual(MAX_SNAPSHOT_BYTES)
      expect(JSON.parse(line).scene.nodes.map(({ id }: { id: string }) => id)).toEqual(nodes.map(({ id }) => id))
    }
    expect(JSON.parse(snapshotLine(fullScene(100), about)).scene.nodes[99].facts).toHaveLength(6)
  })

  it('counts bytes, not characters', () => {
    const faults = Array.from({ length: 200 }, () => '€'.repeat(400))
    expect(Buffer.byteLength(snapshotLine({ ...fullScene(25), faults }, about))).toBeLessThanOrEqual(MAX_SNAPSHOT_BYTES)
  })

  it('reports how many faults it omitted', () => {
    const { faults, moreFaults } = dashboardScene({ faults: Array.from({ length: 30 }, (_, at) => `fault ${at}`) })
    expect(faults.length + moreFaults).toBe(30)
    expect(moreFaults).toBeGreaterThan(0)
  })

  it('keeps an outage that is first in the health timeline only because older entries were truncated', () => {
    const states = ['healthy', 'unhealthy'] as const
    const healthTimeline = Array.from({ length: 501 }, (_, at) => ({ state: states[at % 2] ?? 'healthy', fromNs: at * 1e8 }))
    expect(healthTimeline.at(-400)?.state).toBe('unhealthy')
    expect(dashboardScene({ healthTimeline, marks: [], nowNs: 51e9 }).healthTimeline).toEqual(healthTimeline.slice(-400))
  })

  it("uses the lab's clock when it is ahead of the last event", () => {
    expect(dashboardSceneOf(scene, 12e9).nowNs).toBe(12e9)
    expect(dashboardSceneOf(scene, 1e9).nowNs).toBe(scene.nowNs)
  })
})

describe('the fault log', () => {
  it('lists faults as commands, and observed health changes, in time order', () => {
    expect(dashboardScene().log).toEqual([
      { atNs: 5e9, kind: 'fault', text: 'kill n3' },
      { atNs: 6e9, kind: 'degraded', text: 'leader does not hear n3' },
    ])
  })

  it('lists a fault above the change of health that it caused', () => {
    const late = { time: 9e9, fromNs: 4e9, type: 'health', text: 'late', which: 'observed', state: 'unhealthy', why: 'no leader' }
    expect(dashboardScene({ events: [late] }).log.map(({ kind }) => kind)).toEqual(['fault', 'unhealthy'])
    const slow = { beganNs: 9e9, atNs: 9.1e9, kind: 'fault', text: 'kill all' } as const
    expect(dashboardScene({ events: [late], marks: [slow] }).log.map(({ kind }) => kind)).toEqual(['fault', 'unhealthy'])
  })

  it('keeps health changes however many other events follow', () => {
    const chatter = Array.from({ length: 1_500 }, (_, at) => ({ time: (7 + at) * 1e9, type: 'elected', text: 'n1 campaigns' }))
    expect(dashboardScene({ events: [...scene.events, ...chatter] }).log.map(({ kind }) => kind)).toEqual(['fault', 'degraded'])
  })

  it('includes findings', () => {
    expect(dashboardScene({ events: [{ time: 7e9, type: 'finding', text: 'worse than the faults allow' }] }).log.at(-1)).toEqual({
      atNs: 7e9,
      kind: 'finding',
      text: 'worse than the faults allow',
    })
  })
})

describe('message rates', () => {
  it('are per second, cover only the latest seconds, and list the most frequent type first', () => {
    expect(dashboardScene().rates).toEqual([
      ['append', 200],
      ['heartbeat', 40],
    ])
    const old = throughput(1e9, { sent: { vote: 1_000 } })
    expect(dashboardScene({ throughput: [old, throughput(10e9)] }).rates.map(([type]) => type)).toEqual(['append', 'heartbeat'])
  })

  it('handle message types named __proto__ or constructor', () => {
    const sent = JSON.parse('{"__proto__": 5, "constructor": 3}')
    expect(dashboardScene({ throughput: [throughput(10e9, { sent })] }).rates).toEqual([
      ['__proto__', 10],
      ['constructor', 6],
    ])
  })
})

describe('the dashboard scene', () => {
  it('omits the log strips and the invariants that hold', () => {
    expect(Object.keys(dashboardScene().nodes[0] ?? {})).not.toContain('strip')
    expect(dashboardScene()).toMatchObject({ broken: [], rules: 1, unjudged: 0 })
  })

  it('keeps a node for which the mode reports no status', () => {
    expect(dashboardScene({ nodes: [node('b0', { facts: [], role: null })] }).nodes[0]).toMatchObject({ id: 'b0', facts: [] })
  })
})
