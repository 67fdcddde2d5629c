/** Reads types and their doc comments from the source. It uses TypeScript 6, because 7 has no API for that. */
import ts from '@typescript/typescript6'

/** Returns a type that a module exports, and the checker that knows it. */
export function exportedType(file: string, name: string) {
  const program = ts.createProgram([file], {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es5.d.ts'],
    types: [],
  })
  const checker = program.getTypeChecker()
  const source = program.getSourceFile(file)
  const module = source && checker.getSymbolAtLocation(source)
  const symbol = module && checker.tryGetMemberInModuleExports(name, module)
  if (symbol === undefined) throw new Error(`${file} does not export ${name}`)
  return { checker, type: checker.getDeclaredTypeOfSymbol(symbol) }
}

/** Writes a doc comment as one line of a page in `docs/reference/`. A link in a comment has its path from the project's root. */
export function commentAsMarkdown(comment: string): string {
  return comment
    .replace(/\s*\n\s*(?:\* )?/g, ' ')
    .replaceAll('](docs/', '](../')
    .trim()
}
