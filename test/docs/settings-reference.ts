/** Generates the reference of the settings from the tables that drive `help settings`. */
import { generalSettings, type Setting } from '../../src/language/setting-parser.ts'
import type { Mode } from '../../src/protocol/mode.ts'
import { capitalised, code, list, paragraphs, text } from './markdown.ts'

/** Other pages list the values of these settings, which differ between modes. */
const LISTED_ELSEWHERE: Readonly<Record<string, string>> = { mode: '../README.md#modes', bug: 'bugs.md' }

export function settingsReference(raft: Mode, others: readonly Mode[]): string {
  // Each mode has panels of its own.
  const raftRows = raft.settings.filter(({ name }) => name !== 'panel').map(rowOf)
  const sections = [raft, ...others].flatMap((mode) => {
    const rows = mode.settings.filter((setting) => !isAppSetting(setting)).map(rowOf)
    const extendsRaft = mode !== raft && raftRows.every((row) => rows.includes(row))
    const presets = Object.entries(mode.presets).flatMap(([name, values]) => {
      const meaning = Object.entries(values).map(([setting, value]) => `${setting}=${value}`)
      return meaning.length === 0 ? [] : [`${code(`preset=${name}`)}: ${code(meaning.join(' '))}`]
    })
    return [
      `## ${capitalised(mode.name)} mode`,
      extendsRaft ? 'All settings of [Raft mode](#raft-mode) but `panel`, and:' : '',
      mode.settings.some(isAppSetting) ? 'The settings of [an application](#an-application), and:' : '',
      list([...rows.filter((row) => !extendsRaft || !raftRows.includes(row)), ...presets]),
    ]
  })
  const general = generalSettings(raft).map(({ choices, ...setting }) => {
    const page = LISTED_ELSEWHERE[setting.name]
    if (page !== undefined) return `${rowOf(setting)} ([values](${page}))`
    return rowOf(choices === undefined || setting.name === 'preset' ? setting : { ...setting, choices })
  })
  const appRows = new Set(others.flatMap(({ settings }) => settings.filter(isAppSetting).map(rowOf)))
  return paragraphs(['## In every mode', list(general), ...sections, '## An application', list([...appRows])])
}

function isAppSetting({ name }: Setting): boolean {
  return name === 'app' || name.startsWith('app-')
}

function rowOf({ name, defaultValue, live, help, choices = [] }: Setting): string {
  const others = choices.filter((choice) => choice !== defaultValue)
  const explained = others.every((choice) => help.includes(`${choice}:`))
  const alternatives = explained ? '' : ` (or ${others.map(code).join(' ')})`
  return `${code(`${name}=${defaultValue}`)}${alternatives}${live ? ', *live*' : ''}: ${text(help)}`
}
