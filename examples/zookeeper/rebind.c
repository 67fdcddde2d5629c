/*
 * Moves a server's bind() of its front address, or of 0.0.0.0, to its real address. That is for servers which listen on the address that
 * they advertise. It needs Linux, IPv4, and a program that calls the C library's bind(), which a static program or one in Go does not.
 *
 * Compile it with: cc -shared -fPIC -o rebind.so rebind.c
 * Use it in a service file with: env: { LD_PRELOAD: ./rebind.so, REBIND_FROM: "{front}", REBIND_TO: "{real}" }
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <stdlib.h>

int bind(int fd, const struct sockaddr *address, socklen_t length) {
  int (*next)(int, const struct sockaddr *, socklen_t) = dlsym(RTLD_NEXT, "bind");
  const char *from = getenv("REBIND_FROM");
  const char *to = getenv("REBIND_TO");
  if (from == NULL || to == NULL || address == NULL || address->sa_family != AF_INET) return next(fd, address, length);

  struct sockaddr_in moved = *(const struct sockaddr_in *)address;
  if (moved.sin_addr.s_addr == htonl(INADDR_ANY) || moved.sin_addr.s_addr == inet_addr(from)) moved.sin_addr.s_addr = inet_addr(to);
  return next(fd, (struct sockaddr *)&moved, length);
}
