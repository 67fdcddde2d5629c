/** Turns TypeScript, JSX, decorators and `using` into plain JavaScript. Every line keeps its number. */
import { createRequire } from 'node:module'
import { extname } from 'node:path'
import type TypeScript from '@typescript/typescript6'
import type { TsConfigJson } from 'get-tsconfig'
import { bundlePath } from '../bundle-paths.ts'
import { cachedOutput } from './output-cache.ts'
import { retainLines } from './retain-lines.ts'

/** Part of each cache key. Change it with the version of the compiler, and with any change to its output. */
export const OUTPUT_VERSION = 'typescript 6.0.3, 1'
/** Up to these targets, TypeScript assigns class fields in the constructor, after the parameter properties. */
const ASSIGNS_FIELDS = /^es(?:[356]|201\d|202[01])$/i
/** The options of a tsconfig that change what a single file does. */
const EMIT_OPTIONS = [
  'experimentalDecorators',
  'emitDecoratorMetadata',
  'useDefineForClassFields',
  'verbatimModuleSyntax',
  'jsx',
  'jsxFactory',
  'jsxFragmentFactory',
  'jsxImportSource',
] as const

export class SourceSyntaxError extends SyntaxError {
  readonly loc: { readonly line: number }

  constructor(message: string, line: number) {
    super(message)
    this.loc = { line }
  }
}

export function isTypeScript(path: string): boolean {
  return /\.(?:[cm]?ts|tsx)$/.test(path)
}

/** Whether the file's extension alone shows that Node cannot run it. */
export function needsTranspiling(path: string): boolean {
  return isTypeScript(path) || path.endsWith('.jsx')
}

/** Throws SourceSyntaxError. The compiler is loaded only if the output is not cached. */
export function transpile(path: string, source: string, tsconfig: TsConfigJson.CompilerOptions = {}): string {
  const given = Object.fromEntries(EMIT_OPTIONS.flatMap((name) => (tsconfig[name] === undefined ? [] : [[name, tsconfig[name]]])))
  const options = {
    useDefineForClassFields: !ASSIGNS_FIELDS.test(tsconfig.target ?? ''),
    ...given,
    // The class fields of JavaScript follow the language, whatever the tsconfig says. Only the older decorators need assigned ones.
    ...(!isTypeScript(path) && !tsconfig.experimentalDecorators && { useDefineForClassFields: true }),
    jsx: tsconfig.jsx?.startsWith('react-jsx') ? 'react-jsx' : 'react',
    // ES2022 is the newest target for which decorators and `using` are lowered.
    ...{ target: 'es2022', module: 'preserve', sourceMap: true, removeComments: true, newLine: 'lf' },
  }
  // The compiler would turn the imports of a .cts file into calls of `require`.
  const fileName = `module${extname(path).replace(/^\.[cm]/, '.')}`
  return cachedOutput([OUTPUT_VERSION, fileName, JSON.stringify(options), source], () => {
    const ts: typeof TypeScript = createRequire(import.meta.url)(bundlePath('typescript.cjs'))
    const compilerOptions = ts.convertCompilerOptionsFromJson(options, '.').options
    const {
      outputText,
      sourceMapText = '',
      diagnostics = [],
    } = ts.transpileModule(source, { fileName, compilerOptions, reportDiagnostics: true })
    for (const { file, start = 0, messageText } of diagnostics) {
      // A diagnostic without a file is about the options.
      if (file === undefined) continue
      const message = ts.flattenDiagnosticMessageText(messageText, ' ').replace(/\.$/, '')
      throw new SourceSyntaxError(message, file.getLineAndCharacterOfPosition(start).line + 1)
    }
    return retainLines(outputText, sourceMapText)
  })
}
