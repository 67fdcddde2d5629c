/** Generates the reference of the JSON results from their types: a section for each named object, and a row for each field. */
import ts from '@typescript/typescript6'
import { code, paragraphs, table } from './markdown.ts'
import { commentAsMarkdown, exportedTypes } from './source-types.ts'

const DESCRIBED_ELSEWHERE = new Map([
  ['HistoryEvent', '[history entry](../guides/histories.md#entries)'],
  ['WarningCode', '[code](codes.md#warnings)'],
  ['NoteCode', '[code](codes.md#notes)'],
])

/** `roots` has the file that exports the type of each result. */
export function resultsReference(roots: Record<string, string>): string {
  const { checker, types: sections } = exportedTypes(roots)

  function linkTo(name: string, type: ts.Type): string {
    if ((sections.get(name) ?? type) !== type) throw new Error(`two types have the name ${name}`)
    sections.set(name, type)
    return `[${name}](#${name.toLowerCase()})`
  }

  function typeText(type: ts.Type): string {
    if (type.flags & ts.TypeFlags.Any) throw new Error('a type cannot be resolved')
    const elsewhere = DESCRIBED_ELSEWHERE.get(nameOf(type) ?? '')
    if (elsewhere !== undefined) return elsewhere
    if (checker.isArrayType(type))
      return `list of ${checker
        .getTypeArguments(type as ts.TypeReference)
        .map(typeText)
        .join('')}`
    if (type.isUnion() && !type.types.every(isObject)) return alternatives(type.types)
    if (type.isStringLiteral()) return code(type.value)
    if (!type.isUnion() && !isObject(type)) return checker.typeToString(type)
    const name = nameOf(type)
    if (name !== undefined) return linkTo(name, type)
    if (type.isIntersection()) return type.types.map(typeText).join(' with ')
    const values = type.getStringIndexType()
    return values === undefined ? inlineObject(type) : `${typeText(values)}, by name`
  }

  function alternatives(types: readonly ts.Type[]): string {
    const present = types.filter(({ flags }) => !(flags & ts.TypeFlags.Undefined))
    const texts = present.map(typeText).toSorted((a, b) => Number(a === 'null') - Number(b === 'null'))
    // To the checker, `boolean` is a union too.
    return texts.join(' or ').replace('false or true', 'boolean')
  }

  function inlineObject(type: ts.Type): string {
    const byType = Map.groupBy(type.getProperties(), (field) => typeText(checker.getTypeOfSymbol(field)))
    return `{ ${[...byType].map(([text, fields]) => `${fields.map(fieldName).join(', ')}: ${text}`).join('; ')} }`
  }

  function commentOf(symbol: ts.Symbol | undefined): string {
    const comment = ts.displayPartsToString(symbol?.getDocumentationComment(checker))
    const linked = (name: string): ts.Type => {
      const target = checker.resolveName(name, symbol?.declarations?.[0], ts.SymbolFlags.Type, false)
      if (target === undefined) throw new Error(`a comment links to the unknown type ${name}`)
      return checker.getDeclaredTypeOfSymbol(target)
    }
    return commentAsMarkdown(comment.replace(/\{@link (\w+) ?\}/g, (_, name: string) => linkTo(name, linked(name))))
  }

  const parts: string[] = []
  const undocumented: string[] = []
  // The loop also reaches the sections that it adds.
  for (const [name, type] of sections) {
    const rows = type.getProperties().map((field) => {
      const comment = commentOf(field)
      if (comment === '') undocumented.push(`${name}.${field.name}`)
      return [fieldName(field), typeText(checker.getTypeOfSymbol(field)), comment]
    })
    parts.push(`## ${name}`, commentOf(type.aliasSymbol ?? type.symbol), table(['field', 'type', 'meaning'], rows))
  }
  if (undocumented.length > 0) throw new Error(`these fields need a doc comment: ${undocumented.join(', ')}`)
  return paragraphs(parts)
}

function isObject({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0
}

/** An object literal has no name, and a `Record` has no fields that could have comments. */
function nameOf(type: ts.Type): string | undefined {
  if (type.symbol?.declarations?.some(ts.isMappedTypeNode)) return undefined
  return type.aliasSymbol?.name ?? (type.isClassOrInterface() ? type.symbol.name : undefined)
}

function fieldName({ name, flags }: ts.Symbol): string {
  return `${code(name)}${flags & ts.SymbolFlags.Optional ? '?' : ''}`
}
