package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.transport.Await;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** A headless Chromium. It needs the programs {@code chromium} and {@code chromedriver}. */
public final class Browser implements AutoCloseable {
  private final ChromeDriver driver;

  public Browser() {
    ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--disable-component-update",
        "--hide-scrollbars");
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise
    }
    options.setCapability("goog:loggingPrefs", Map.of("browser", "ALL", "performance", "ALL"));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .build(),
            options);
    resize(1280, 760);
  }

  private static File program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not on the PATH"));
  }

  public void open(String url) {
    driver.get(url);
  }

  public void reload() {
    driver.navigate().refresh();
  }

  /** Returns the cookies and all values in the web storage of the page. */
  public String storage() {
    return String.valueOf(
        driver.executeScript(
            "return document.cookie + [localStorage, sessionStorage].flatMap(Object.values)"));
  }

  public String url() {
    return String.valueOf(driver.getCurrentUrl());
  }

  public void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Sets the color scheme of the system, {@code light} or {@code dark}. */
  public void setColorScheme(String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  public String text() {
    return String.valueOf(driver.executeScript("return document.body.innerText"));
  }

  /** Waits until the page has loaded its data and shows all these patterns. */
  public void awaitText(String... patterns) {
    Await.until(
        () -> List.of(patterns) + " at " + url() + " in:\n" + text(),
        () -> {
          String text = text();
          return !text.contains("Loading…")
              && Stream.of(patterns).allMatch(each -> Pattern.compile(each).matcher(text).find());
        });
  }

  /** Clicks the first visible link, button or checkbox with this text, as soon as there is one. */
  public void click(String text) {
    act(
        "//*[self::a or self::button or"
            + " self::label[input/@type='checkbox']][not(@disabled)][starts-with(normalize-space(),"
            + " '"
            + text
            + "')]",
        // A click at a position could hit another link, because live data moves the rows.
        element -> driver.executeScript("arguments[0].click()", element));
  }

  /** Clicks the button with this text in the first row that has a cell with another text. */
  public void clickInRow(String cell, String button) {
    act(
        "//tr[td[normalize-space()='%s']]//button[normalize-space()='%s']".formatted(cell, button),
        element -> driver.executeScript("arguments[0].click()", element));
  }

  /** Selects an option of the list with this label. */
  public void choose(String label, String option) {
    act("//select[@aria-label='%s']/option[.='%s']".formatted(label, option), WebElement::click);
  }

  /**
   * Returns the numbers and words in tables that a line break divides, and the texts that are cut
   * off.
   */
  public String brokenWords() {
    return String.valueOf(
        driver.executeScript(
"""
const broken = [];
for (const cell of document.querySelectorAll('td, td *')) {
  if (cell.clientWidth > 1 && cell.scrollWidth > cell.clientWidth + 1) broken.push(cell.innerText);
  for (const text of [...cell.childNodes].filter(node => node.nodeType === Node.TEXT_NODE)) {
    for (const word of text.data.matchAll(/[0-9.]{7,}|[A-Za-z0-9]+/g)) {
      const range = new Range();
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      if (range.getClientRects().length > 1) broken.push(word[0]);
    }
  }
}
return broken.join(', ');
"""));
  }

  /** Replaces the text of the field with this label. */
  public void type(String label, CharSequence... keys) {
    act(
        "//label[starts-with(normalize-space(), '" + label + "')]/*[self::input or self::textarea]",
        field -> {
          driver.executeScript("arguments[0].focus(); arguments[0].select()", field);
          field.sendKeys(keys);
        });
  }

  private void act(String xpath, Consumer<WebElement> action) {
    Await.until(
        () -> xpath + " at " + url() + " in:\n" + text(),
        () -> {
          try {
            // While a dialog is open, the rest of the page takes no input.
            String within = driver.findElements(By.tagName("dialog")).isEmpty() ? "" : "//dialog";
            Optional<WebElement> found =
                driver.findElements(By.xpath(within + xpath)).stream()
                    .filter(WebElement::isDisplayed)
                    .findFirst();
            found.ifPresent(action);
            return found.isPresent();
          } catch (StaleElementReferenceException | ElementNotInteractableException e) {
            return false; // the page has just changed
          }
        });
  }

  /** Presses the tab key until an element with this text has the focus, and then Enter. */
  public void reachByKeyboard(String text) {
    Await.until(
        "the focus on " + text,
        () -> {
          new Actions(driver).sendKeys(Keys.TAB).perform();
          return text.equals(driver.executeScript("return document.activeElement.innerText"));
        });
    new Actions(driver).sendKeys(Keys.ENTER).perform();
  }

  /** Sends keys to the element that has the focus. */
  public void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Returns the text of the element that has the focus. */
  public String focusedText() {
    return String.valueOf(driver.executeScript("return document.activeElement.innerText"));
  }

  /** Moves the focus to the first element that matches a CSS selector. */
  public void focus(String selector) {
    driver.executeScript("document.querySelector(arguments[0]).focus()", selector);
  }

  /** Lets all requests fail whose URL matches one of these patterns with {@code *}. */
  public void block(String... patterns) {
    driver.executeCdpCommand("Network.enable", Map.of());
    driver.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
  }

  /** Returns the height of the whole page in pixels. */
  public int height() {
    return Integer.parseInt(
        String.valueOf(driver.executeScript("return document.documentElement.scrollHeight")));
  }

  /** Returns whether any text or background on the page is green. */
  public boolean showsGreen() {
    return Boolean.TRUE.equals(
        driver.executeScript(
            """
            return [...document.querySelectorAll('body *')]
              .flatMap(each => [getComputedStyle(each), getComputedStyle(each, '::before')])
              .flatMap(style => [style.color, style.backgroundColor])
              .map(color => color.match(/[0-9.]+/g).map(Number))
              .some(([red, green, blue]) => green > Math.max(red, blue) + 8);
            """));
  }

  public boolean scrollsSideways() {
    return Boolean.TRUE.equals(
        driver.executeScript("return document.documentElement.scrollWidth > innerWidth"));
  }

  /** Returns what axe finds against the rules of WCAG 2.1 AA. */
  public String accessibilityProblems() throws IOException {
    if (Boolean.FALSE.equals(driver.executeScript("return 'axe' in window"))) {
      try (InputStream axe =
          Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
        driver.executeScript(new String(axe.readAllBytes(), UTF_8));
      }
    }
    return String.valueOf(
        driver.executeAsyncScript(
            """
            axe.run({runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], resultTypes: ['violations']})
              .then(result => result.violations.map(each => each.help + ': ' + each.nodes[0].html).join('; '))
              .then(arguments[0]);
            """));
  }

  public void saveScreenshot(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  /** Returns the warnings and errors in the browser's log since the last call. */
  public List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(LogEntry::getMessage)
        .toList();
  }

  /** Returns the URLs of all requests of pages since the last call. */
  public List<String> requests() throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    List<String> urls = new ArrayList<>();
    for (LogEntry entry : driver.manage().logs().get(LogType.PERFORMANCE)) {
      JsonNode event = mapper.readTree(entry.getMessage()).path("message");
      if (event.path("method").asText().equals("Network.requestWillBeSent")) {
        urls.add(event.at("/params/request/url").asText());
      }
    }
    return urls;
  }

  @Override
  public void close() {
    driver.quit();
  }
}
