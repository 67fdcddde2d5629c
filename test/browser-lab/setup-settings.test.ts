import { expect, it } from 'vitest'
import { parseLink } from '../../src/browser-lab/run/link.ts'
import { whyNotMode } from '../../src/browser-lab/run/page-rules.ts'
import { Refused } from '../../src/browser-lab/run/recording.ts'
import { checkSettings } from '../../src/browser-lab/run/setup-settings.ts'
import { allSettings } from '../../src/language/setting-parser.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../src/modes/mode-table.ts'

it.each(MODE_NAMES.filter((name) => whyNotMode(name) === null))('lets a link name every setting of %s mode', async (mode) => {
  const specs = allSettings(await loadMode(mode)).filter(({ name }) => name !== 'mode')
  const settings = Object.fromEntries(specs.map(({ name, defaultValue }) => [name, defaultValue]))
  expect(parseLink(new URLSearchParams({ mode, ...settings }).toString()).setup).toEqual({ mode, settings })
  await checkSettings(mode, settings)
})

it.each([
  ['raft', { nodse: '3' }],
  ['raft', { nodes: 'three' }],
  ['raft', { nodes: '17' }],
  ['raft', { app: 'ls' }],
  ['raft', { nodes: '3', 'bug-on': 'n4' }],
  ['jobs', { nodes: '16', balancers: '8' }],
])('refuses in %s mode: %o', (mode, settings) => expect(checkSettings(mode, settings)).rejects.toThrow(Refused))
