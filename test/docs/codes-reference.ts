/** Generates the reference of the codes of warnings and notes from the doc comments in `src/report/warning.ts`. */
import ts from '@typescript/typescript6'
import { code, paragraphs, table } from './markdown.ts'
import { commentAsMarkdown } from './source-types.ts'

export function codesReference(sourceText: string): string {
  const source = ts.createSourceFile('warning.ts', sourceText, ts.ScriptTarget.Latest, true)
  return paragraphs(['## Warnings', codeTable(source, 'WarningCode'), '## Notes', codeTable(source, 'NoteCode')])
}

function codeTable(source: ts.SourceFile, name: string): string {
  const union = source.statements.filter(ts.isTypeAliasDeclaration).find((alias) => alias.name.text === name)?.type
  if (union === undefined || !ts.isUnionTypeNode(union)) throw new Error(`${name} is no union of codes`)
  const rows = union.types.map((member, index) => {
    const before = source.text.slice(union.types[index - 1]?.end ?? union.pos, member.getStart())
    const [, comment] = /\/\*\*(.+)\*\//s.exec(before) ?? []
    if (comment === undefined) throw new Error(`the code ${member.getText()} needs a doc comment`)
    return [code(member.getText().slice(1, -1)), commentAsMarkdown(comment)]
  })
  return table(['code', 'meaning'], rows.toSorted())
}
