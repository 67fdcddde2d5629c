/** The table commands: their syntax, help and implementations. */

import type { TableOperation } from '../../../models/tables/table-schema.ts'
import type { ModeCommandSpec } from '../../../protocol/mode.ts'
import { completeColumns, completeTable } from './completion.ts'
import { describeTable } from './statements/describe-table.ts'
import { insert } from './statements/insert.ts'
import { select } from './statements/select.ts'
import type { StatementContext, StatementRun } from './statements/statement-steps.ts'
import { update } from './statements/update.ts'

export const STATEMENT_RUNNERS: Readonly<Record<TableOperation, (context: StatementContext, text: string) => StatementRun>> = {
  insert,
  select,
  update,
  table: describeTable,
}

const STATEMENT = { kind: 'operation', args: { TABLE: 'key', WORDS: 'words' }, complete: completeColumns } as const

export const dataCommands: readonly ModeCommandSpec[] = [
  {
    name: 'insert',
    usage: ['insert TABLE VALUE…', 'insert TABLE COLUMN=VALUE…'],
    help: 'adds a row to a table; a value may be null',
    examples: ['insert users 101 Remi Bask "Tel Aviv" Israel Normal null', 'insert artists id=4 fname=Jim lname=Pepper colour=aubergine'],
    ...STATEMENT,
  },
  {
    name: 'select',
    readOnly: true,
    usage: ['select TABLE [COLUMN=VALUE…] [show=COLUMN,COLUMN]', 'select TABLE COLUMN=FROM..TO', 'select TABLE COLUMN>=FROM COLUMN<TO'],
    help: 'lists the rows of a table that match, and shows which shards were asked',
    examples: [
      'select users city="Tel Aviv" show=fname',
      'select users user_id=101',
      'select users user_id=101..103',
      'select users birthdate<1970-01-01',
    ],
    ...STATEMENT,
    complete: (before, settings) => completeColumns(before, settings, ['show']),
  },
  {
    name: 'update',
    usage: ['update TABLE KEY COLUMN=VALUE…'],
    help: 'changes columns of one row; the row moves if it now belongs to another fragment',
    examples: ['update users 101 account=Premium'],
    ...STATEMENT,
  },
  {
    name: 'table',
    readOnly: true,
    isReport: true,
    usage: ['table TABLE'],
    help: 'how a table is partitioned, and which rows each fragment has',
    examples: ['table users'],
    kind: 'operation',
    args: { TABLE: 'key' },
    complete: completeTable,
  },
]
