/** Node's modules, with the functions replaced that would use the host's timers, promises or prototypes. */
import type { Context } from 'node:vm'
import { type AsyncContext, createAsyncHooks } from './event-loop-async-context.ts'
import type { Global } from './foreign-values.ts'
import { comparingIn, withLocalResults } from './local-values.ts'
import { once } from './members.ts'
import { realmScript } from './realm-script.ts'
import type makeModules from './scripts/modules.ts'
import modulesScript from './scripts/modules.ts?script'
import type { TimerFunctions } from './scripts/timer-promises.ts'

type Module = Readonly<Record<string, unknown>>

const loadModules = realmScript<typeof makeModules>('modules', modulesScript)
const NAMES = ['timers', 'timers/promises', 'events', 'util', 'stream', 'stream/promises', 'assert', 'assert/strict']

/** Returns the modules by name. They are made at the first use, since a context is made for every start of a node. */
export function createModules(context: Context, timers: TimerFunctions, asyncContext: AsyncContext): Readonly<Record<string, Module>> {
  const asyncHooks = once(() => createAsyncHooks(asyncContext))
  const inContext = once(() =>
    loadModules(context)({
      timers,
      builtIn: process.getBuiltinModule,
      withLocalResults: (name, module) => withLocalResults(context as Global, name, module),
      comparing: (compare) => comparingIn(context as Global, compare),
      EventEmitterAsyncResource: () => asyncHooks().EventEmitterAsyncResource,
    }),
  )
  const modules = {
    get async_hooks() {
      return asyncHooks().module
    },
  }
  for (const name of NAMES) Object.defineProperty(modules, name, { enumerable: true, get: () => inContext()[name] })
  return modules
}
