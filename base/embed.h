/* base/embed.h - embeds files in the program. */
#ifndef BASE_EMBED_H
#define BASE_EMBED_H

/* The directives around the data. An assembler for another format than ELF brings its own. */
#ifndef EMBED_BEGIN
#define EMBED_BEGIN(name) ".section .rodata\n"
#define EMBED_END(name) ".previous\n"
#endif

/* Define `embedded_SYMBOL`, which holds the file's contents at build time, followed by a null
 * byte. */
/* clang-format off */
#define EMBED(symbol, file)                                                                        \
    __asm__(EMBED_BEGIN("embedded_" #symbol)                                                       \
            ".global embedded_" #symbol "\n"                                                       \
            "embedded_" #symbol ":\n"                                                              \
            ".incbin \"" file "\"\n"                                                               \
            ".byte 0\n"                                                                            \
            EMBED_END("embedded_" #symbol));                                                       \
    extern const char embedded_##symbol[];
/* clang-format on */

#endif
