/* tests/harness/files.h - reads and writes whole text files, and provides a string as standard
 * input. Each function fails the test if the system reports an error. */
#ifndef TESTS_HARNESS_FILES_H
#define TESTS_HARNESS_FILES_H

/* Return the content of a file as a string. The caller frees it. */
char *file_read_text(const char *path);
void file_write_text(const char *path, const char *text);

/* Replace standard input with a pipe that contains `text`, which must fit into the pipe's buffer.
 * Return a value to pass to stdin_restore. */
int stdin_replace(const char *text);
void stdin_restore(int saved);

#endif
