/** Small projects whose file `app` exports `result`. `plain: false` marks what only an object role allows. */

const ESM = { 'package.json': '{ "type": "module" }' }
const tsconfig = (compilerOptions, rest = {}) => ({ 'tsconfig.json': JSON.stringify({ compilerOptions, ...rest }) })
const installed = (name, manifest, files) =>
  Object.fromEntries(
    Object.entries({ 'package.json': JSON.stringify({ name, ...manifest }), ...files }).map(([file, text]) => [
      `node_modules/${name}/${file}`,
      text,
    ]),
  )
/** The same ES modules as the user's files and as a package. */
const bothWays = (name, files) => [
  { name, files: { ...ESM, ...files } },
  {
    name: `${name}, in a package`,
    files: { ...ESM, 'app.js': "export { result } from 'lib'", ...installed('lib', { type: 'module', exports: './app.js' }, files) },
  },
]

export const PROJECTS = [
  ...bothWays('live bindings, hoisted imports and every form of export', {
    'app.js': `const before = count
      import anonymous, { count, bump, pair, self, 'a b' as spaced } from './a.js'
      import * as all from './a.js'
      import Anonymous, { inner } from './b.js'
      bump()
      const tagged = self\`x\`
      const shadow = (count) => ({ count })
      export const result = [before, { count }, shadow(9), pair, self(), tagged, spaced, anonymous.name, Anonymous.name, inner.count,
        Object.keys(all), String(all[Symbol.toStringTag]), typeof this, 'import.meta', import.meta.url.endsWith('/app.js')]`,
    'a.js': `export let count = 0, pair
      export function bump() { count++; [pair] = [5] }
      export function self() { return typeof this }
      const exports = 3
      export { exports as 'a b' }
      export /* a ( comment */ default function () {}`,
    'b.js': "export * as inner from './a.js'\nexport default class {}",
  }),
  ...bothWays('cycles, with hoisting and the temporal dead zone', {
    'app.js': `import { early, error, viaStar } from './b.js'
      import { later } from './c.js'
      export * from './c.js'
      export function base() { return later() }
      export const late = 1
      export const result = [early, error, viaStar]`,
    'b.js': `import { base, late, later } from './app.js'
      export const early = base(), viaStar = later()
      export let error
      try { late } catch (thrown) { error = thrown.name }`,
    'c.js': 'export function later() { return 7 }',
  }),
  ...bothWays('an export that hides one of export *', {
    'app.js': "import * as all from './a.js'\nexport const result = [all.x, all.y, 'default' in all, all.z]",
    'a.js': "export * from './b.js'\nexport * from './c.cjs'\nexport const x = 1",
    'b.js': "export * from './a.js'\nexport const x = 2, y = 3\nexport default 4",
    'c.cjs': 'exports.z = 5',
  }),
  ...bothWays('top-level await and import()', {
    'app.js': `import { one } from './a.js'
      const { two } = await import('./b.js')
      const computed = await import('./' + 'c.cjs')
      const missing = await import('./gone.js').catch((error) => error.code)
      const failures = [await import('./bad.js').catch((error) => error), await import('./bad.js').catch((error) => error)]
      export const result = [one, two, computed.default, missing, failures[0].message, failures[0] === failures[1]]`,
    'a.js': 'export const one = await new Promise((resolve) => setTimeout(resolve, 1, 1))',
    'b.js': "import { one } from './a.js'\nexport const two = one + (await 1)",
    'c.cjs': 'module.exports = { three: 3 }',
    'bad.js': "throw new Error('bad')",
  }),
  ...bothWays("named imports of Node's modules", {
    'app.js': `import events, { EventEmitter, once } from 'node:events'
      import * as stream from 'node:stream'
      import { Readable } from 'stream'
      import { promisify } from 'node:util'
      const emitter = new EventEmitter()
      process.nextTick(() => emitter.emit('x', 1))
      export const result = [once === events.once, Readable === stream.default.Readable, await once(emitter, 'x'),
        await stream.Readable.from([2]).toArray(), await promisify((done) => done(null, 3))()]`,
  }),
  {
    name: 'the conditions of exports and imports',
    files: {
      'package.json': '{ "type": "module", "imports": { "#own/*": "./src/*.js" } }',
      'app.ts':
        "import a from 'dual'\nimport b from 'dual/deep/x'\nimport c from './c.cjs'\nimport { d } from '#own/d'\nexport const result = [a, b, c, d]",
      'c.cjs': "module.exports = require('dual')",
      'src/d.ts': 'export const d: number = 4',
      ...installed(
        'dual',
        {
          exports: { '.': { browser: './no.js', import: './i.mjs', require: './r.cjs' }, './deep/*': './lib/*.mjs' },
          imports: { '#x': { import: './i.mjs', default: './r.cjs' } },
        },
        { 'i.mjs': "export default 'import'", 'r.cjs': "module.exports = 'require'", 'lib/x.mjs': "export { default } from '#x'" },
      ),
    },
  },
  ...[ESM, { 'package.json': '{}' }].map((manifest) => ({
    name: `the default import of compiled CommonJS, with ${manifest['package.json']}`,
    files: {
      ...manifest,
      'app.ts': "import value, { named } from 'old'\nexport const result = [typeof value, named]",
      ...installed(
        'old',
        {},
        { 'index.js': "Object.defineProperty(exports, '__esModule', { value: true })\nexports.default = () => 1\nexports.named = 2" },
      ),
    },
  })),
  {
    name: 'a missing file that the code expects',
    files: {
      'app.cjs':
        "let code\ntry { require('./gone') } catch (error) { code = error.code }\ntry { require('absent') } catch (error) { code += error.code }\nexports.result = [code, require('./d').n]",
      'd.json': '{ "n": 1 }',
    },
  },
  {
    name: 'paths, baseUrl, extends and index files',
    files: {
      ...ESM,
      'base.json': '{ /* comment */ "compilerOptions": { "baseUrl": ".", "paths": { "@/*": ["none/*", "src/*"] }, } }',
      ...tsconfig({}, { extends: './base.json' }),
      'app.ts':
        "import { a, type T } from '@/lib'\nimport { b } from 'src/b.js'\nimport data from './d.json'\nexport const result: T = [a, b, data.n]",
      'src/lib/index.ts': "export * from './a'\nexport type T = unknown",
      'src/lib/a.ts': "import { b } from '@/b'\nexport const a = b + 1",
      'src/b.ts': 'export const b = 1',
      'd.json': '{ "n": 3 }',
    },
  },
  {
    name: "a workspace in TypeScript, and pnpm's links",
    files: {
      ...ESM,
      'app.ts': "import { core } from '@shop/core'\nimport top from 'top'\nexport const result = [core(), top]",
      'packages/core/package.json': '{ "name": "@shop/core", "type": "module", "exports": "./src/index.ts" }',
      'packages/core/src/index.ts': "import { E } from './e.js'\nexport const core = (): number => E.Two",
      'packages/core/src/e.ts': 'export enum E { Two = 2 }',
      'node_modules/.pnpm/top@1/node_modules/top/index.js': "module.exports = require('dep')",
      'node_modules/.pnpm/dep@1/node_modules/dep/index.js': 'module.exports = 5',
    },
    links: {
      'node_modules/@shop/core': 'packages/core',
      'node_modules/top': 'node_modules/.pnpm/top@1/node_modules/top',
      'node_modules/.pnpm/top@1/node_modules/dep': 'node_modules/.pnpm/dep@1/node_modules/dep',
    },
  },
  ...['es2020', 'es2022'].map((target) => ({
    name: `class fields with the target ${target}`,
    files: {
      ...ESM,
      ...tsconfig({ target }),
      'app.ts':
        'class A { bare?: number; twice = (this.n ?? 0) * 2; constructor(private n: number) {} }\nconst a = new A(2)\nexport const result = [a.twice, "bare" in a]',
    },
  })),
  {
    name: 'standard decorators',
    files: {
      ...ESM,
      ...tsconfig({ target: 'es2022' }),
      'app.ts': `const twice = (method, context) => function (this: unknown) { return context.name + 2 * method.call(this) }
        const plus = () => ({ init: (value) => value + 1 })
        class A { @plus accessor n = 1; @twice get_() { return this.n } }
        export const result = [new A().get_(), A.name]`,
    },
  },
  {
    name: 'experimental decorators',
    files: {
      ...ESM,
      ...tsconfig({ experimentalDecorators: true }),
      'app.ts': `export const result: unknown[] = []
        const mark = (target, key?, index?) => void result.push([key ?? target.name, typeof index])
        @mark export class A { @mark field = 1; @mark method(@mark x) { return A } }`,
    },
  },
  {
    name: 'namespaces, enums, names of functions and JSX',
    files: {
      ...ESM,
      ...tsconfig({ jsx: 'react', jsxFactory: 'h' }),
      'app.ts': `import { view } from './view'
        namespace N { export const one = 1 }
        const enum E { A = 3 }
        const beat = 1
        const make = () => { function beat() {}; return beat }
        export const result = [N.one, E.A, make().name, beat, view]`,
      'view.tsx': 'const h = (tag, props) => [tag, props]\nexport const view = <b id="x" />',
    },
  },
  {
    name: 'using, createRequire and the assignment forms of CommonJS',
    plain: false,
    files: {
      ...ESM,
      ...tsconfig({ target: 'es2022' }),
      'app.ts': `import { createRequire } from 'node:module'
        import old from './old.cts'
        const require = createRequire(import.meta.url)
        export const result: unknown[] = [require('./c.cjs'), old]
        { using lock = { [Symbol.dispose]() { result.push('released') } } }`,
      'c.cjs': 'module.exports = 1',
      'old.cts': "import c = require('./c.cjs')\nexport = c + 1",
    },
  },
  ...bothWays('variables whose names begin with a dollar sign', {
    'app.js': `import one from './a.js'
      const $key = 'a', $link = 2, $meta = 3, $import = 4, $import0 = 5, $guard = 6, $file = 7, $early0 = 8, $fuel = 9, $console = 10
      export const result = [one, { a: 1 }[$key], $link, $meta, typeof import.meta.url, $import, $import0, $file, $early0, $console]
      for (const $error of [1]) result.push($guard, $fuel, $error)`,
    'a.js': 'const $default = 1\nexport default $default + 1',
  }),
  ...[ESM, { 'package.json': '{}' }].map((manifest) => ({
    name: `files left from a build, folders with a main, and an alias with the name of a module of Node, with ${manifest['package.json']}`,
    files: {
      ...manifest,
      ...tsconfig({ baseUrl: 'src', paths: { '@/*': ['*'] } }),
      'app.ts': `import { a } from './src/a.js'
        import { a as aliased } from '@/a.js'
        import { b } from '@/folder'
        import { own } from 'constants'
        import { sep } from 'path'
        import required from './c.cjs'
        export const result = [a, aliased, b, own, sep, required]`,
      'src/a.ts': "export const a = 'new'",
      'src/a.js': "export const a = 'old'",
      'src/folder/package.json': JSON.stringify({ ...JSON.parse(manifest['package.json']), main: 'lib/b.ts' }),
      'src/folder/lib/b.ts': "export const b = 'main'",
      'src/folder/index.ts': "export const b = 'index'",
      'src/constants.ts': 'export const own = 1',
      'c.cjs': "module.exports = require('./d.cjs')",
      'd.cjs': "module.exports = 'JavaScript'",
      'd.cts': "export = 'TypeScript'",
    },
  })),
  {
    name: 'decorated classes that name each other',
    files: {
      'package.json': '{}',
      ...tsconfig({ target: 'es2021', module: 'commonjs', experimentalDecorators: true, emitDecoratorMetadata: true }),
      'app.ts': "import { User, Team } from './user'\nexport const result = [User.name, Team.name]",
      'user.ts': `import { Profile, mark } from './profile'
        export class User { @mark profile!: Profile; @mark team!: Team }
        export class Team {}`,
      'profile.ts': `import { User } from './user'
        import * as users from './user'
        export const mark = (...args: unknown[]) => {}
        export class Profile { @mark user!: User; @mark join(user: User, team: users.Team): User { return user } }`,
    },
  },
  {
    name: 'import assertions',
    files: {
      'package.json': '{}',
      'app.ts': "import a from './d.json' assert { type: 'json' }\nimport { b } from './b.js'\nexport const result = [a, b]",
      'b.js': "export { default as b } from './d.json' assert { type: 'json' }\nimport assert from 'node:assert'\nassert(true)",
      'd.json': '1',
    },
  },
  {
    name: 'class fields in JavaScript, beside comments that look like newer syntax, and in JSX',
    files: {
      ...ESM,
      ...tsconfig({ target: 'es2020' }),
      'app.ts': "import { a } from './a.js'\nimport { b } from './b.jsx'\nexport const result = [a, b]",
      'a.js': '/*\n@file tuned using n = 3\n*/\nexport const a = Object.keys(new (class { role })())',
      'b.jsx': 'export const b = Object.keys(new (class { role })())',
    },
  },
  {
    name: 'import * of an exported instance and of an exported class',
    files: {
      'package.json': '{}',
      'app.ts': `import * as store from './store'
        import * as Ids from './ids'
        export const result = [store.size(), Object.keys(store).sort(), Ids.first(), Object.keys(Ids)]`,
      'store.js': 'class Store { rows = [1]; size() { return this.rows.length } }\nmodule.exports = new Store()',
      'ids.js': 'module.exports = class { static first() { return 1 } }',
    },
  },
  ...bothWays('the mark __esModule, which only require sees', {
    'app.js': `import * as a from './a.js'
      import required from './b.cjs'
      export const result = ['__esModule' in a, required]`,
    'a.js': 'export let count = 0\nexport default () => ++count',
    'b.cjs': "const a = require('./a.js')\nmodule.exports = [a.__esModule, a.default(), a.count, a === require('./a.js')]",
  }),
  {
    name: "default imports of Node's modules that are functions",
    files: {
      ...ESM,
      'app.js': `import assert from 'node:assert'
        import Emitter from 'events'
        import crypto from 'node:crypto'
        assert(true)
        export const result = [new Emitter().listenerCount('a'), typeof crypto.randomUUID]`,
    },
  },
  ...bothWays('the usual tests for the main program', {
    'app.js': `import { realpathSync } from 'node:fs'
      import { fileURLToPath, pathToFileURL } from 'node:url'
      import required from './a.cjs'
      export const result = [import.meta.url === pathToFileURL(process.argv[1]).href,
        realpathSync(process.argv[1]) === realpathSync(fileURLToPath(import.meta.url)), required]`,
    'a.cjs': "module.exports = [require('./b.cjs'), module.children.length]",
    'b.cjs': "module.exports = [require.main === module, module.parent.filename.endsWith('a.cjs'), module.path === __dirname]",
  }),
  {
    name: 'require.cache',
    files: {
      'package.json': '{}',
      'app.ts': `import './plain-state'
        const cache = require.cache
        const again = (path: string) => { const first = require(path); delete cache[path]; return [first === require(path), path in cache] }
        const [js, ts] = [require.resolve('./plain-state'), require.resolve('./state')]
        export const result = [require('./plain-state').n, require('./state').n, again(js), again(ts), require(js) === require(js)]
        cache[js] = { exports: 'replaced', loaded: true } as never
        result.push(require('./plain-state'))`,
      'plain-state.js': 'exports.n = 1',
      'state.ts': 'export const n: number = 2',
    },
  },
  ...bothWays('imports with a query', {
    'app.js': `import * as plain from './a.js'
      import * as first from './a.js?v=1'
      const [same, second] = [await import('./a.js?v=1'), await import(\`./a.js?v=\${2}\`)]
      export const result = [plain.state === first.state, same === first, second.state === first.state, second.url.slice(-8)]`,
    'a.js': 'export const state = {}, url = import.meta.url',
  }),
  {
    name: 'import.meta.resolve',
    files: {
      ...ESM,
      'app.js': `const { resolve } = import.meta
        export const result = ['node:fs', 'fs', './gone.js', 'only-import'].map((name) => resolve(name))`,
      ...installed('only-import', { exports: { import: './i.mjs' } }, { 'i.mjs': '' }),
    },
  },
  ...bothWays('the text of a function', {
    'app.js': `function total(numbers) { let sum = 0; for (const at in numbers) sum += numbers[at]; return sum }
      const counter = (n) => () => n++
      const later = async (n) => 1/[n][n - 1]
      class Cell { #value = 0; set(value) { this.#value = value; console.log(value) } }
      export const result = [new Function('return ' + total)()([1, 2]), [total, counter, counter(0), later, Cell].map(String),
        Function.prototype.toString.call(total), String(Function.prototype.toString).includes('[native code]')]`,
  }),
  {
    name: 'sloppy mode',
    files: {
      'app.cjs': `var package = 010, text = '\\101', frozen = Object.freeze({ a: 1 })
        with ({ inner: 2 }) var seen = inner
        function aliased(a, a2, a2) { arguments[0] = 3; return [a, typeof arguments.callee, typeof this.length] }
        function strict(a) { 'use strict'; arguments[0] = 4; return [a, (() => a)(), typeof this] }
        if (seen) { function hoisted() { return 5 } }
        frozen.a = 2
        exports.result = [package, text, seen, aliased.call('ab', 0), strict(0), hoisted(), frozen.a, this === exports, require('./b.cjs')]`,
      'b.cjs': "/* licence */ 'use strict'\nvar code\ntry { leak = 1 } catch (error) { code = error.name }\nmodule.exports = code",
    },
  },
  {
    name: 'implicit globals',
    files: {
      'app.js': "import './a.cjs'\nexport const result = [total, key, globalThis.i]",
      'a.cjs': 'total = 0\nfor (i = 0; i < 3; i++) total += i\nfor (key in { a: 1 });',
      ...ESM,
    },
  },
  {
    name: 'the global object as this',
    files: { 'app.cjs': 'function root() { return this }\nroot().shared = 1\nexports.result = [shared, root() === globalThis]' },
  },
]
