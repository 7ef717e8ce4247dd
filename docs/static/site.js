// Redirects Japanese-language browsers to the Japanese home page, unless they followed a link within the site.
{
  const isHomePage = /\/(index\.html)?$/.test(location.pathname) && document.querySelector(".hasim-course");
  const isInternalLink = document.referrer.startsWith(location.origin);
  if (isHomePage && !isInternalLink && navigator.language.startsWith("ja")) location.replace("index-ja.html");
}
