/* tests/harness/viz/browser.h - controls a headless Chromium to test web pages with real key
 * presses, clicks and touches. This module uses the Chrome DevTools Protocol through a pipe. Each
 * function fails the test if the browser does not respond. */
#ifndef TESTS_HARNESS_VIZ_BROWSER_H
#define TESTS_HARNESS_VIZ_BROWSER_H

struct browser;
struct browser_screen {
    int width, height;
    bool is_phone; /* true to emulate a phone with a touch screen */
    bool is_dark;
};

/* Return true if Chromium is installed. */
bool browser_is_installed(void);
/* Start Chromium in the sandbox. */
struct browser *browser_open(void);
void browser_close(struct browser *browser);
void browser_set_screen(struct browser *browser, const struct browser_screen *screen);
/* Open a page, and wait until the JavaScript expression `ready` is true. */
void browser_visit(struct browser *browser, const char *url, const char *ready);
/* Evaluate a JavaScript expression and return its value as a string. The caller frees it. */
char *browser_evaluate(struct browser *browser, const char *expression);
/* Press a key, such as "ArrowRight" or "<". */
void browser_press(struct browser *browser, const char *key);
/* Click on the center of the element that matches a CSS selector. On a phone, tap it. */
void browser_click(struct browser *browser, const char *selector);
/* Save the visible part of the page as a PNG file. */
void browser_save_screenshot(struct browser *browser, const char *path);
/* Print the page, and save its text as one line with a form feed after each sheet. Return false if
 * pdftotext is not installed. */
bool browser_save_printed_text(struct browser *browser, const char *path);
/* Return all errors and warnings that the page has produced so far, or "". */
const char *browser_errors(const struct browser *browser);

#endif
