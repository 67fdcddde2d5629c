import { describe, expect, it } from 'vitest'
import { allSettings, checkSetting, completeSettings, generalSettings, type Setting } from '../../src/language/setting-parser.ts'
import { dynamo as realDynamo } from '../../src/modes/dynamo/mode.ts'
import { jobs } from '../../src/modes/jobs/mode.ts'
import { primary } from '../../src/modes/primary/mode.ts'
import { parseRaftOptions } from '../../src/modes/raft/settings.ts'
import { dynamo, raft } from './mode-syntax-fixtures.ts'

const kinds: readonly Setting[] = [
  { name: 'flag', kind: 'on-off', defaultValue: 'on', live: true, help: '' },
  { name: 'time', kind: 'duration', defaultValue: '1s', live: true, help: '' },
  { name: 'range', kind: 'duration-range', defaultValue: '1-2', live: true, help: '' },
  { name: 'size', kind: 'size', defaultValue: '1kb', live: true, help: '' },
  { name: 'count', kind: 'count', defaultValue: '1', live: true, help: '' },
  { name: 'choice', kind: 'choice', choices: ['left', 'right'], defaultValue: 'left', live: true, help: '' },
  { name: 'seed', kind: 'count', min: 0, keyword: 'random', defaultValue: 'random', live: true, help: '' },
]

describe('settings', () => {
  it.each([
    ['flag', 'yes', 'on'],
    ['flag', 'false', 'off'],
    ['time', '1.5s', '1500ms'],
    ['range', '300-600', '300-600ms'],
    ['range', '1s-2s', '1000-2000ms'],
    ['size', '2048', '2kb'],
    ['count', '007', '7'],
    ['choice', 'right', 'right'],
    ['seed', 'random', 'random'],
    ['seed', '0', '0'],
  ])('%s=%s becomes %s', (name, value, normal) => {
    expect(checkSetting(kinds, name, value)).toEqual({ ok: true, value: normal })
  })

  it.each([
    ['flag', 'maybe', 'flag must be on or off, not "maybe"'],
    ['time', '10', 'time takes a duration like 250ms or 3s, not "10"'],
    ['time', '0ms', 'time must be at least 1ms, not 0ms'],
    ['range', '0-5', 'range takes two durations, low first, like 300-600 or 300ms-600ms, not "0-5"'],
    ['size', 'big', 'size takes a size like 64kb, not "big"'],
    ['count', '-1', 'count takes a whole number, not "-1"'],
    ['count', '0', 'count must be at least 1, not 0'],
    ['choice', 'rigth', 'choice must be left or right, not "rigth"'],
    ['seed', 'any', 'seed takes a whole number or random, not "any"'],
    ['flg', 'on', 'unknown setting flg'],
  ])('%s=%s is refused', (name, value, message) => {
    expect(checkSetting(kinds, name, value)).toMatchObject({ ok: false, error: { message } })
  })

  it('a preset overrides the defaults, and explicit settings override both', () => {
    const value = completeSettings(raft, [
      { name: 'heartbeat', value: '70ms' },
      { name: 'preset', value: 'fast' },
    ])
    expect(value).toMatchObject({
      ok: true,
      value: { election: '150-300ms', heartbeat: '70ms', preset: 'fast', 'pre-vote': 'on', nodes: '5', sync: 'always', bug: 'none' },
    })
    expect(completeSettings(raft, [{ name: 'preset', value: 'paper' }])).toMatchObject({ value: { 'pre-vote': 'off' } })
    expect(completeSettings(raft, [{ name: 'bug', value: 'double-vot' }])).toMatchObject({ ok: false, error: { nearest: 'double-vote' } })
  })

  it.each(['inflight', 'inflight-size'])('the maximum accepted for %s is a value that Raft parses', (name) => {
    const settings = completeSettings(raft, [{ name, value: '1000000000' }])
    if (!settings.ok) throw new Error(settings.error.message)
    expect(Object.values(parseRaftOptions(settings.value))).toContain(1_000_000_000)
    expect(checkSetting(raft.settings, name, '1000000001').ok).toBe(false)
  })

  it('batch-size is limited to 128kb', () => {
    expect(checkSetting(raft.settings, 'batch-size', '128kb').ok).toBe(true)
    expect(checkSetting(raft.settings, 'batch-size', '1mb')).toMatchObject({
      error: { message: 'batch-size must be at most 128kb, not 1mb' },
    })
  })

  it('a value that the mode does not support is refused with the reason', () => {
    expect(checkSetting(primary.settings, 'rpc', 'maybe').ok).toBe(true)
    expect(checkSetting(realDynamo.settings, 'rpc', 'at-most-once').ok).toBe(true)
    expect(checkSetting(realDynamo.settings, 'rpc', 'maybe')).toMatchObject({
      error: {
        message:
          'rpc=maybe does not exist in this mode: retry an unanswered write with the same id, so that a server that already has it creates no second version',
      },
    })
    expect(checkSetting(jobs.settings, 'rpc', 'at-most-once')).toMatchObject({ ok: false })
    expect(checkSetting(jobs.settings, 'rpc', 'often')).toMatchObject({ error: { message: 'rpc must be at-least-once, not "often"' } })
  })

  it('setting names are unique, and every default and preset is valid', () => {
    for (const mode of [raft, dynamo]) {
      const names = allSettings(mode).map(({ name }) => name)
      expect(new Set(names).size).toBe(names.length)
      for (const preset of Object.keys(mode.presets))
        expect(completeSettings(mode, [{ name: 'preset', value: preset }])).toMatchObject({ ok: true })
    }
  })

  it('Raft parses the normalised settings of every preset', () => {
    for (const preset of ['default', 'fast', 'paper']) {
      const settings = completeSettings(raft, [{ name: 'preset', value: preset }])
      if (!settings.ok) throw new Error(settings.error.message)
      expect(parseRaftOptions(settings.value).electionMinUs).toBe(preset === 'fast' ? 150_000 : 300_000)
    }
  })

  it('the choices of the bug setting come from the mode', () => {
    const [bug] = generalSettings(raft).filter(({ name }) => name === 'bug')
    expect(bug?.choices?.slice(0, 2)).toEqual(['none', 'double-vote'])
  })
})
