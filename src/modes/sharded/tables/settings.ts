/** The settings that define user tables and choose the fragmentation of the built-in ones. */

import { BUILT_IN_TABLE_NAMES, fragmentationsOf } from '../../../models/tables/built-in-tables.ts'
import type { SettingSpec, Settings } from '../../../protocol/mode.ts'
import { parseChoiceSetting } from '../../../protocol/setting-parsers.ts'

export const TABLES_SETTING = 'tables'
export const NO_TABLES = 'none'

const HELP: Readonly<Record<string, string>> = {
  users: 'how the example table "users" is partitioned: by ranges of a column, by a hash of user_id, or into columns',
  artists: 'how the example table "artists" is partitioned: by ranges of id, or into columns',
}

export const tableSettings: readonly SettingSpec[] = [
  ...BUILT_IN_TABLE_NAMES.map(
    (name): SettingSpec => ({
      name: `cut-${name}`,
      kind: 'choice',
      choices: fragmentationsOf(name),
      defaultValue: fragmentationsOf(name)[0] ?? '',
      live: false,
      fixedOnResume: true,
      help: HELP[name] ?? '',
    }),
  ),
  {
    name: TABLES_SETTING,
    kind: 'text',
    defaultValue: NO_TABLES,
    live: false,
    fixedOnResume: true,
    help: 'defines your own tables, like "cars: plate price=number, rows price: 0..49.99 | 50.." or "cars: plate maker, rows hash plate". See docs/modes/tables.md',
  },
]

export function fragmentationSettingOf(table: string, settings: Settings): string {
  const choices = fragmentationsOf(table)
  return parseChoiceSetting(`cut-${table}`, settings[`cut-${table}`] ?? choices[0] ?? '', choices)
}
