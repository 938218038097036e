"""Writes an ONIX 3.0 feed of invented products, about 4 KB each: onix_feed.py FILE COUNT."""

import random
import sys

WORDS = """amber anchor autumn bridge candle cellar compass copper desert engine feather forest garden glacier harvest
island journey lantern letter meadow mirror mountain orchard quarry river shadow signal silver summer thunder valley
voyage window winter""".split()
GIVEN_NAMES = "Ada Björn Chiara Dmitri Élodie Farid Grace Hiro Inês Jonas Kamala Łucja".split()
FAMILY_NAMES = "Abara Berg Castell Dufour Eriksen Falk Gómez Haddad Ito Jansen Kowal Larkin Moreau Novák".split()


def isbn(number):
    """Returns the ISBN of the product with that number, counted from 0."""
    digits = f"9798{number:08d}"
    return digits + str(-sum(int(digit) * (3 if at % 2 else 1) for at, digit in enumerate(digits)) % 10)


def price_minor(number):
    """Returns the product's retail price in EUR for Germany. The price for Austria is higher."""
    return 500 + number % 4000


def _price(kind, minor, currency, countries):
    return f"""<Price><PriceType>{kind}</PriceType><PriceAmount>{minor // 100}.{minor % 100:02d}</PriceAmount>
<CurrencyCode>{currency}</CurrencyCode><Territory><CountriesIncluded>{countries}</CountriesIncluded></Territory>
<PriceDate><PriceDateRole>14</PriceDateRole><Date>20200101</Date></PriceDate></Price>"""


def product(number):
    """Returns the same <Product> for the same number."""
    pick = random.Random(number)

    def words(count):
        return " ".join(pick.choices(WORDS, k=count))

    contributors = "".join(
        f"""<Contributor><SequenceNumber>{at + 1}</SequenceNumber><ContributorRole>{role}</ContributorRole>
<NamesBeforeKey>{pick.choice(GIVEN_NAMES)}</NamesBeforeKey><KeyNames>{pick.choice(FAMILY_NAMES)}</KeyNames>
</Contributor>"""
        for at, role in enumerate(["A01", "B06"])
    )
    minor = price_minor(number)
    return f"""<Product>
<RecordReference>org.example.{number}</RecordReference><NotificationType>03</NotificationType>
<ProductIdentifier><ProductIDType>15</ProductIDType><IDValue>{isbn(number)}</IDValue></ProductIdentifier>
<DescriptiveDetail><ProductComposition>00</ProductComposition><ProductForm>{pick.choice(["BB", "BC"])}</ProductForm>
<Collection><CollectionType>10</CollectionType><TitleDetail><TitleType>01</TitleType><TitleElement>
<TitleElementLevel>02</TitleElementLevel><PartNumber>{number % 8 + 1}</PartNumber>
<TitleText>Cycle {number // 8}</TitleText></TitleElement></TitleDetail></Collection>
<TitleDetail><TitleType>01</TitleType><TitleElement><TitleElementLevel>01</TitleElementLevel>
<TitlePrefix>The</TitlePrefix><TitleWithoutPrefix>{words(3).title()}</TitleWithoutPrefix>
<Subtitle>{words(4).capitalize()}</Subtitle></TitleElement></TitleDetail>
{contributors}
<Language><LanguageRole>01</LanguageRole><LanguageCode>eng</LanguageCode></Language>
<Extent><ExtentType>00</ExtentType><ExtentValue>320</ExtentValue><ExtentUnit>03</ExtentUnit></Extent>
<Subject><SubjectSchemeIdentifier>10</SubjectSchemeIdentifier>
<SubjectHeadingText>Fiction / {words(1).title()}</SubjectHeadingText></Subject></DescriptiveDetail>
<CollateralDetail><TextContent><TextType>03</TextType><ContentAudience>00</ContentAudience>
<Text textformat="02"><![CDATA[<p>{words(50).capitalize()}.</p><p><i>{words(40).capitalize()}.</i></p>]]></Text>
</TextContent><TextContent><TextType>06</TextType><ContentAudience>00</ContentAudience>
<Text>{words(25)} &ndash; a review</Text></TextContent></CollateralDetail>
<PublishingDetail><Publisher><PublishingRole>01</PublishingRole>
<PublisherName>{words(1).title()} Books</PublisherName></Publisher><PublishingStatus>04</PublishingStatus>
<PublishingDate><PublishingDateRole>01</PublishingDateRole><Date>{1990 + number % 35}0412</Date></PublishingDate>
<SalesRights><SalesRightsType>01</SalesRightsType><Territory><RegionsIncluded>WORLD</RegionsIncluded></Territory>
</SalesRights></PublishingDetail>
<ProductSupply><SupplyDetail><Supplier><SupplierRole>01</SupplierRole><SupplierName>Wholesale</SupplierName></Supplier>
<ProductAvailability>21</ProductAvailability><Stock><OnHand>250</OnHand></Stock>
{_price("04", minor + 60, "EUR", "AT")}
{_price("04", minor, "EUR", "DE")}
{_price("02", minor + 400, "CHF", "CH LI")}
</SupplyDetail></ProductSupply>
</Product>
"""


def write_feed(path, count, damaged=()):
    """Writes the products 0 to count - 1. Those whose number is in `damaged` are not well-formed.

    Import the file with --currency EUR --country DE.
    """
    with open(path, "w", encoding="utf-8") as file:
        file.write('<?xml version="1.0" encoding="UTF-8"?>\n')
        file.write('<ONIXMessage release="3.0" xmlns="http://ns.editeur.org/onix/3.0/reference">\n')
        file.write("<Header><Sender><SenderName>Wholesale</SenderName></Sender></Header>\n")
        for number in range(count):
            text = product(number)
            file.write(text.replace("</Subtitle>", "") if number in damaged else text)
        file.write("</ONIXMessage>\n")


if __name__ == "__main__":
    write_feed(sys.argv[1], int(sys.argv[2]))
