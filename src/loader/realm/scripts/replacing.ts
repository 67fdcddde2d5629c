/** Returns a view of a module with some members replaced. Assignments stay in the view, so that other nodes do not see them. */
export function replacing<Module extends object>(module: Module, members: Record<PropertyKey, unknown>): Module {
  const view: Module = new Proxy(module, {
    get(target, key, receiver) {
      const value = Object.hasOwn(members, key) ? members[key] : Reflect.get(target, key, receiver)
      return value === module ? view : value
    },
    set: (_, key, value, receiver) => Reflect.set(members, key, value, receiver === view ? members : receiver),
  })
  return view
}
