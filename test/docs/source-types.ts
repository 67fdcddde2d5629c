/** Reads types and their doc comments from the source. It uses TypeScript 6, because 7 has no API for that. */
import ts from '@typescript/typescript6'

/** Returns types that modules export, by name, and the checker that knows them. `files` has the module of each name. */
export function exportedTypes(files: Record<string, string>) {
  const program = ts.createProgram(Object.values(files), {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es5.d.ts'],
    types: [],
  })
  const checker = program.getTypeChecker()
  const types = new Map<string, ts.Type>()
  for (const [name, file] of Object.entries(files)) {
    const source = program.getSourceFile(file)
    const module = source && checker.getSymbolAtLocation(source)
    const symbol = module && checker.tryGetMemberInModuleExports(name, module)
    if (symbol === undefined) throw new Error(`${file} does not export ${name}`)
    types.set(name, checker.getDeclaredTypeOfSymbol(symbol))
  }
  return { checker, types }
}

/** Writes a doc comment as one line of a page in `docs/reference/`. A link in a comment has its path from the project's root. */
export function commentAsMarkdown(comment: string): string {
  return comment
    .replace(/\s*\n\s*(?:\* )?/g, ' ')
    .replaceAll('](docs/', '](../')
    .trim()
}
