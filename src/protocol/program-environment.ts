/**
 * Builds the environment of every foreign program that the lab starts. A program inherits nothing by default, since any variable of the
 * user's may hold a secret, or the address of a server that a test must not touch. docs/guides/secrets.md#the-environment-of-programs has the same rules.
 */
import type { SettingSpec, Settings } from './mode.ts'

export type Variables = Readonly<Record<string, string | undefined>>

/** Each of these names a folder, the user, a locale or a version. A variable that takes options or a URL does not belong here. */
export const BASE_VARIABLES: readonly string[] = [
  ...['PATH', 'HOME', 'USER', 'LOGNAME', 'TMPDIR', 'TZ', 'XDG_CACHE_HOME', 'XDG_DATA_HOME'],
  ...['LANG', 'LANGUAGE', 'LC_ALL', 'LC_COLLATE', 'LC_CTYPE', 'LC_MESSAGES', 'LC_MONETARY', 'LC_NUMERIC', 'LC_TIME'],
  ...['LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH', 'DEVELOPER_DIR', 'SDKROOT'],
  ...['JAVA_HOME', 'CLASSPATH', 'MAVEN_HOME', 'GRADLE_USER_HOME'],
  ...['VIRTUAL_ENV', 'PYTHONHOME', 'PYTHONPATH', 'PYENV_ROOT', 'PYENV_VERSION', 'CONDA_PREFIX'],
  ...['NODE_PATH', 'NVM_DIR', 'VOLTA_HOME'],
  ...['GOROOT', 'GOPATH', 'GOCACHE', 'GOMODCACHE'],
  ...['CARGO_HOME', 'RUSTUP_HOME', 'RUSTUP_TOOLCHAIN'],
  ...['GEM_HOME', 'GEM_PATH', 'RBENV_ROOT', 'RBENV_VERSION'],
  ...['DOTNET_ROOT', 'ASDF_DIR', 'ASDF_DATA_DIR', 'MISE_DATA_DIR'],
]

export const PASS_ENV = 'pass-env'
const NONE = 'none'
export const VARIABLE_NAME = /^[A-Za-z_]\w*$/
/** Matches `$NAME`, `${NAME…}` and `${#NAME}`. */
const SPELLED_VARIABLE = /\$(?:\{#?)?([A-Za-z_]\w*)/g
/** A shell sets this variable itself. */
const WORKING_DIRECTORY = 'PWD'

export const PASS_ENV_SETTING: SettingSpec = {
  name: PASS_ENV,
  kind: 'names',
  defaultValue: NONE,
  live: false,
  help: 'the names of your environment variables that programs get; they inherit only a few, such as PATH',
}

/** The error does not quote the text, which may be `NAME=secret`. */
export const PASS_ENV_USAGE = `${PASS_ENV} takes the names of environment variables, without $ or values, such as API_KEY`
export const NOT_INHERITED = 'Programs do not inherit your environment variables; to pass one, add --pass-env NAME.'

/** `own` are the user's variables, of which the program gets the base list and those in `named`. `ofLab` replaces any of them. */
export function programEnvironment(own: Variables, named: readonly string[], ofLab: Variables = {}): Variables {
  return { ...valuesOf(own, [...BASE_VARIABLES, ...named]), ...ofLab }
}

/** Returns the values that must be masked, because the user has named their variables. */
export function namedValues(own: Variables, named: readonly string[]): string[] {
  const outsideBase = named.filter((name) => !BASE_VARIABLES.includes(name))
  return Object.values(valuesOf(own, outsideBase))
}

/** Returns the names in the setting `pass-env`. */
export function passedNames(settings: Settings): string[] {
  return namesIn(settings[PASS_ENV] ?? NONE)
}

/** Returns the names of the variables that a shell line spells out. */
export function spelledNames(line: string): string[] {
  const names = [...line.matchAll(SPELLED_VARIABLE)].map(([, name = '']) => name)
  return names.filter((name) => name !== WORKING_DIRECTORY)
}

/** Unites values of `pass-env` into one. A value has names with commas or spaces between them. */
export function uniteNames(...values: readonly (string | undefined)[]): string {
  return [...new Set(values.flatMap((value = NONE) => namesIn(value)))].join(',') || NONE
}

export function hasOnlyNames(value: string): boolean {
  return namesIn(value).every((name) => VARIABLE_NAME.test(name))
}

export function namesIn(value: string): string[] {
  return value.split(/[\s,]+/).filter((name) => name !== '' && name !== NONE)
}

function valuesOf(own: Variables, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.flatMap((name) => (typeof own[name] === 'string' ? [[name, own[name]]] : [])))
}
