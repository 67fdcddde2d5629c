/** Tests how a typed table command is parsed into the fields that the table code reads. */
import { expect, test } from 'vitest'
import { parseLine } from '../../../../src/language/parser/command-parser.ts'
import { formatFieldValue, parseRowFields } from '../../../../src/models/tables/field-syntax.ts'
import { sharded } from '../../../../src/modes/sharded/mode.ts'

function typed(line: string): unknown {
  const result = parseLine(line, { mode: sharded })
  return result.ok ? result.command : result.error.message
}

test('names that are not command options are parsed as columns, and quotes are preserved', () => {
  expect(typed('select users city="Tel Aviv" show=fname,lname timeout=1s as=c2')).toMatchObject({
    name: 'mode-data',
    word: 'select',
    key: 'users',
    value: 'city="Tel Aviv" show=fname,lname',
    options: { as: 'c2', timeoutMs: 1000 },
  })
  expect(typed('insert users user_id=7 fname="null" lname=null')).toMatchObject({ value: 'user_id=7 fname="null" lname=null' })
  expect(typed('select users')).toMatchObject({ value: '' })
  expect(typed('insert users 7 $old')).toBe(
    '$old is a variable, which cannot be used as a value. If you mean the text itself, write "$old"',
  )
  expect(typed('insert users 7 a|b')).toBe('unexpected |; to use it as text, put the text in quotes')
})

test('field values round-trip through formatting and parsing', () => {
  const values = ['Oslo', 'Tel Aviv', 'null', null, '', 'a"b', 'a=b', 'a\\b', 'line\nline', 'ş 日本', '"', '{"a":1}']
  expect(parseRowFields(values.map(formatFieldValue).join(' ')).map(({ value }) => value)).toEqual(values)
  expect(parseRowFields(values.map((value) => `c_1=${formatFieldValue(value)}`).join('  '))).toEqual(
    values.map((value) => ({ name: 'c_1', value })),
  )
  // An unclosed quote is treated as ordinary text, and the parser still terminates.
  expect(parseRowFields('a "b c').map(({ value }) => value)).toEqual(['a', '"', 'b', 'c'])
})
