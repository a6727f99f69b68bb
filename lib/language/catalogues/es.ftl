### Spanish, model-translated from en.ftl.

## The language, and its patterns for dates (https://unicode.org/reports/tr35/tr35-dates.html)

language-name = Español
format-full = E, d MMM y
format-without-year = E, d MMM
format-day-month-year = d MMM y
format-month-year = MMM y
format-month = LLL
format-clock = H:mm

## All pages

order-number = Pedido { $number }
free = Gratis
page-lowest-to-highest = de { $lowest } a { $highest }
page-price-must-greater-than = El precio debe ser mayor que 0
page-changed-meanwhile = Alguien ha cambiado un campo que tú también has editado. Aún no se ha guardado nada: revisa los campos marcados y guarda de nuevo.
page-changed-meanwhile-to = Entretanto se ha cambiado a «{ $value }». Guarda de nuevo para sustituirlo.
page-emptied-meanwhile = Entretanto se ha vaciado. Guarda de nuevo para conservar tu valor.
page-your-turn-name = Tu turno: { $name }
page-you-hold-name = Has reservado { $name }
page-number-in-line = Número { $position } en la cola para { $name }
page-waiting-tickets-name = Esperando entradas para { $name }
page-put-on-sale = Puesta a la venta
page-held-by-a-buyer = Reservada por un comprador
page-changed-released-or-sold = Modificada, liberada o vendida
page-tickets-held-for-you = Entradas reservadas para ti
page-order-updated = Pedido actualizado
page-cancelled-tickets-not-yours = Cancelado: las entradas ya no son tuyas
page-paid-tickets-yours = Pagado: las entradas son tuyas
page-paid-just-after-time = Pagado justo después del plazo: las entradas seguían libres y son tuyas
page-tickets-exchanged-at-box = Entradas cambiadas en taquilla
page-refunded-all-or-in = Reembolsado total o parcialmente
page-time-ran-out = Se acabó el tiempo
page-seller-gets-email-address = El vendedor recibe tu correo y te envía esta entrada. Si se retrasa, te devolvemos el dinero.
page-get-seller-own-code = Recibes el código del vendedor, no la entrada del organizador. Solo da acceso donde el vendedor lo escanee.
count-seconds =
    { $count ->
        [one] { $count } segundo
       *[other] { $count } segundos
    }
count-minutes =
    { $count ->
        [one] { $count } minuto
       *[other] { $count } minutos
    }
count-hours =
    { $count ->
        [one] { $count } hora
       *[other] { $count } horas
    }
count-days =
    { $count ->
        [one] { $count } día
       *[other] { $count } días
    }
page-show-counted = Ver { $counted }
time-left = quedan { $time }
page-another-buyer-more = otra persona la tiene { $time } más
page-skip-to-the-content = Saltar al contenido
page-sales-pause-moment = La venta se detiene un momento.
page-may-little-old = Puede que esta página no esté al día. No se cobra nada y tus reservas se mantienen.
look-again = Recargar
page-prices-all-in-no = Los precios son finales, sin gastos añadidos.
page-orders-and-refunds = Pedidos y reembolsos
page-check-a-ticket = Comprobar una entrada
help-contact = Ayuda: { $contact }
terms = Condiciones
privacy = Privacidad
legal-notice = Aviso legal
sell-tickets = Vender entradas
page-organise-an-event = Organizar un evento
page-cannot-reached-at-moment = No estamos disponibles en este momento.
page-continues-by-itself = Esta página continuará sola. Lo que escribiste y tus reservas se mantienen.
main = Principal
my-tickets = Mis entradas
operate = Administración
sell = Vender
menu = Menú
back-office = Gestión
my-orders = Mis pedidos
sign-up = Registrarse
language = Idioma
page-which-of-the-two = ¿Cuál de las dos?
page-before-clocks-go-back = Antes del cambio de hora
page-after-clocks-go-back = Después del cambio de hora
history = Historial
page-log-entry-index = Registro { $index }
other-dates = Otras fechas:
sold-out-sold-out = agotado
count-more = { $count } más
page-how-many-tickets = ¿Cuántas entradas?
copied = Copiado

## The front page

home-write-day-such-as = Escribe una fecha como 2027-07-25
home-last-day-before-first = El último día es anterior al primero
home-what-s-on = Cartelera
results = Resultados
home-results-for-words = Resultados de «{ $words }»
count-events =
    { $count ->
        [one] { $count } evento
       *[other] { $count } eventos
    }
home-count-events-for-words =
    { $count ->
        [one] { $count } evento para «{ $words }»
       *[other] { $count } eventos para «{ $words }»
    }
search-events = Buscar eventos
home-event-artist-team-venue = Evento, artista, recinto
search = Buscar
home-filter-by-date-city = Filtrar por fecha, ciudad o precio
from = Desde
until = Hasta
city = Ciudad
any = Cualquiera
lowest-price = Precio mínimo
highest-price = Precio máximo
currency = Moneda
apply = Aplicar
home-nothing-found-so-far = Sin resultados por ahora
home-there-more-search-through = Queda más por buscar.
nothing-found = Sin resultados
home-try-fewer-words-or = Prueba con menos palabras u otros filtros.
home-show-all-events = Ver todos los eventos
home-nothing-on-sale-yet = Aún no hay nada a la venta
home-as-soon-as-ticket = En cuanto haya una entrada a la venta, aparecerá aquí.
home-create-an-event = Crear un evento
home-sell-a-ticket = Vender una entrada
home-buyers-hold-tickets-not = Estas entradas están reservadas, pero sin pagar. Abre una para ver hasta cuándo y ponerte en la cola.
single-tickets = Entradas sueltas
home-more-on-sale-than = Hay más de lo que cabe en esta lista. Busca tu evento.
pages = Páginas
home-back-first-page = Volver a la primera página
more = Más

## Events and their seats

money = { $number } { $symbol }
event-first-and-next = { $first } y { $next }
place-section = Sector { $section }
place-section-row-seats =
    { $count ->
        [one] { $section }, fila { $row }, asiento { $seats }
       *[other] { $section }, fila { $row }, asientos { $seats }
    }
place-section-row = { $section }, fila { $row }
place-section-seats =
    { $count ->
        [one] { $section }, asiento { $seats }
       *[other] { $section }, asientos { $seats }
    }
place-row-seats =
    { $count ->
        [one] Fila { $row }, asiento { $seats }
       *[other] Fila { $row }, asientos { $seats }
    }
place-row = Fila { $row }
place-seats =
    { $count ->
        [one] Asiento { $seats }
       *[other] Asientos { $seats }
    }
event-no-refunds = Este evento no admite reembolsos.
event-can-request-refund-until = Puedes solicitar un reembolso hasta el { $end }.
event-organiser-decides-each-refund = El organizador decide cada solicitud de reembolso.
event-doors-open-clock = Apertura de puertas: { $clock }
event-presented-by-organiser = Presentado por { $organiser }
organiser-no-coming-events = Por ahora no hay eventos anunciados.
organiser-legal-details = Datos del organizador
ends-end = Fin: { $end }
event-doors-ends-end = { $doors }, fin: { $end }
event-code-from-seller-not = Este código es del vendedor, no del organizador. Solo da acceso donde el vendedor lo escanee.
zone = (hora de { $city })
few-left = Quedan pocas
event-no-tickets-on-sale = No hay entradas a la venta
sold-out = Agotado
event-sold-out-for-now = Agotado por ahora
event-was-start-at-place = Antes: { $start }, en { $place }
was-start = Antes: { $start }
event-was-at-place = Antes en { $place }
was-name = Antes: «{ $name }»
free-tickets = Entradas gratuitas
from-price = desde { $price }
draft = Borrador
event-on-sale-from-day = A la venta desde el { $day }, { $clock }
event-not-on-sale-yet = Aún no está a la venta
event-the-sale-has-ended = La venta ha terminado
event-not-for-sale = No está a la venta
event-choose-at-least-one = Elige al menos una entrada.
event-code-not-valid-event = Este código no es válido para este evento.
event-too-many-wrong-codes = Han llegado demasiados códigos erróneos desde tu red. Inténtalo de nuevo en unos minutos.
lowest-each = { $lowest } cada una
event-lowest-to-highest-each = de { $lowest } a { $highest } cada una
event-you-sell-it = La vendes tú
event-it-is-your-turn = Es tu turno
event-your-place-in-line = Tu puesto en la cola
event-go-on-order = Continuar con tu pedido
event-price-changed-meanwhile-nothing = El precio ha cambiado. Aún no hay nada reservado: estos son los precios actuales
from-time = Desde el { $time }
entry-time = Acceso { $time }
add-on-no-admission = Extra, no da acceso
event-add-ons = Extras
event-add-on-needs-ticket = Un extra no es una entrada para el evento. Elígelo junto con una entrada o después de comprarla.
event-on-sale-until = A la venta hasta { $time }
event-add-on-limit = El extra «{ $name }» está limitado a { $max } por persona, y hasta ahora tienes { $held }.
event-sale-of-name-has-ended = La venta de «{ $name }» ha terminado.
event-only-count-left-together = Estas categorías comparten sus plazas. Total disponible para tu selección: { $count }.
event-all-days = Todos los días
order-see-add-ons = Ver los extras de este evento
event-no-longer-on-sale = Ya no está a la venta
event-only-left-at-price =
    { $count ->
        [one] Solo queda { $count } a este precio
       *[other] Solo quedan { $count } a este precio
    }
until-time = Hasta el { $time }
event-first-then-next = { $first }, luego { $next }
later-prices = Más adelante: { $prices }
event-chose-prices-tickets = Has elegido { $count } precios para { $tickets } entradas
event-choose-one-categories = Elige una categoría
event-choose-to-count-tickets = Elige entre 1 y { $count } entradas
event-holds-other-order = Aún tienes reservado: { $order }. Para conservar también ese pedido, <link>págalo primero</link>.
event-release-other-order = Liberarlo y llevarme estas entradas en su lugar
event-pay-or-release-other = No ha cambiado nada. Paga primero tu otro pedido o acepta liberarlo
event-seats-alone-for-now = Por ahora, los asientos del plano no pueden ir en un pedido con otras entradas. Pide solo los asientos o elige cantidades en su lugar
event-field-or-stage = Campo o escenario
stage = Escenario
event-nearer-to-the-front = Más cerca del escenario
further-back = Más atrás
previous-sections = Sectores anteriores
more-sections = Más sectores
all-sections = Todos los sectores
event-choose-at-most-count-seats =
    { $count ->
        [one] Solo puedes elegir { $count } asiento. Desmárcalo para elegir otro.
       *[other] Puedes elegir como máximo { $count } asientos. Desmarca uno para elegir otro.
    }
event-limit-counts-seats-and-standing = Los asientos y las entradas de pie cuentan juntos, y el límite por persona es { $count }.
event-only-single-seats-left = Solo quedan asientos sueltos
event-at-most-count-seats = Como máximo { $count } asientos juntos
event-only-count-left =
    { $count ->
        [one] Solo queda { $count }
       *[other] Solo quedan { $count }
    }
event-price-changed-meanwhile-nothing-held = Un precio ha cambiado. Aún no hay nada reservado: estos son los precios actuales.
event-another-buyer-moment-faster = Otra persona se ha adelantado. No hay nada reservado.
event-another-buyer-moment-faster-nothing = Otra persona se ha adelantado. Aún no hay nada reservado: quedan estos asientos.
event-changed-since-link = Este evento ha cambiado desde que se creó tu enlace. Comprueba la fecha y el recinto.
event-not-on-sale = No está a la venta
other-seats = Otros asientos
event-count-free-from-price =
    { $count ->
        [one] { $count } libre, desde { $price }
       *[other] { $count } libres, desde { $price }
    }
event-another-buyer-faster-nothing = Otra persona se ha adelantado, así que aún no hay nada reservado. Elige otros asientos.
event-another-buyer-faster-nothing-held = Otra persona se ha adelantado, así que aún no hay nada reservado. Hemos elegido los asientos equivalentes más cercanos: { $place }.
event-choose-at-least-one-seat = Elige al menos un asiento
standard = General
event-one-less-label = Una menos: { $label }
event-one-more-label = Una más: { $label }
your-seats = Tus asientos
event-price-of-place = Precio de { $place }
continue = Continuar
resale-tickets = Entradas de reventa
the-event = El evento
event-no-resale-tickets-at = Ahora no hay entradas de reventa
event-doors-open-at-clock = Puertas a las { $clock }
also-on = También el
more-dates = Más fechas
event-tickets-no-longer-valid = Sus entradas ya no son válidas. Quien pagó recibe el reembolso sin pedirlo, y un correo.
about = Información
other-dates-other-dates = Otras fechas
all-dates = Todas las fechas
event-all-dates-of-name = Todas las fechas de { $name }
event-there-no-further-dates = No hay más fechas.
later-dates = Fechas posteriores
calendar-monday = lun
calendar-tuesday = mar
calendar-wednesday = mié
calendar-thursday = jue
calendar-friday = vie
calendar-saturday = sáb
calendar-sunday = dom
calendar-earlier-month = Mes anterior
calendar-later-month = Mes siguiente
calendar-choose-another-day = Este día ya no está a la venta. Elige otro día.
calendar-full = Lleno
calendar-closed = Cerrado
calendar-times-on-day = Horas del { $day }
event-set-price-for-people = { $price } para { $count } personas
event-dates-that-match = Fechas que coinciden con tu búsqueda
event-code-valid-applied = Se ha aplicado tu código { $valid }.
event-code-has-ended = Este código ya no es válido.
event-code-used-up = Este código se ha agotado. Si lo tiene tu pedido sin pagar, complétalo o libéralo.
event-discount-for-count =
    { $count ->
        [one] Vale para una entrada.
       *[other] Vale para un máximo de { $count } entradas.
    }
event-instead-of = en lugar de
event-price-instead-of = { $price } en lugar de { $before }
event-code-not-for-waiting = Tu código no se aplica a las entradas de la lista de espera.
order-code-lowers-nothing = Este código no rebaja el precio de estas entradas.
order-code-after-turn = El código no se ha aplicado porque tu turno en la sala de espera ha terminado. Paga este precio o libera las entradas y vuelve a la sala de espera.
order-code-after-price-change = Un precio ha cambiado desde que se eligieron estas entradas, así que no se puede añadir el código. Las entradas siguen reservadas al precio que se muestra aquí.
discount-name = Descuento: { $name }
remove-it = Quitarlo
event-do-code = ¿Tienes un código?
code = Código
event-takes-place-at-several = A esa hora se celebra en varios recintos.
event-nothing-on-sale-date = No hay nada a la venta para la fecha de tu enlace. Para estas, sí.
zoom-out = Alejar
event-tap-map-zoom-in = Toca el plano para acercarlo.
zoom-in = Acercar
event-map-of-the-sections = Plano de sectores
event-organiser-plan-venue = El plano del recinto del organizador
event-choose-a-section = Elige un sector.
sections = Sectores
count-free =
    { $count ->
        [one] { $count } libre
       *[other] { $count } libres
    }
event-skip-the-seats = Saltar los asientos
seat-map = Plano de asientos
seats = Asientos
row-name = Fila { $name }
seat-label = Asiento { $label }
event-sections-drawn-one-below = Los sectores aparecen uno debajo de otro, no como están en el recinto.
kept-back = Bloqueado
taken = Ocupado
also-chosen = También elegidos
event-chosen-so-far = Elegidos hasta ahora
event-plan-of-the-venue = Plano del recinto
event-tickets-not-sold-by = Estas entradas no las vende el organizador, sino otras personas que las ofrecen aquí.
event-offer-own-code = Código del vendedor, no la entrada del organizador
event-offer-sent-by-seller = Te la envía el vendedor
event-wait-in-line-seat = Hacer cola por el asiento que elegiste
event-choose-seats-on-map = Elegir asientos en el plano
event-filter-by-section-or = Filtrar por sector o precio
event-filter-by-price = Filtrar por precio
show-these = Mostrar
event-no-two-seats-together = No quedan dos asientos juntos
event-no-seats-together-left = No quedan { $count } asientos juntos
event-try-fewer-hold-second = Prueba con menos y reserva después un segundo grupo.
event-no-such-seats-left = No quedan asientos así
event-try-another-section-higher = Prueba con otro sector, un precio más alto o menos asientos.
event-count-together-cheapest-first =
    { $count ->
        [one] Primero los más baratos
       *[other] { $count } juntos, primero los más baratos
    }
event-cheapest-choose-section-see = Estos son los { $count } más baratos. Elige un sector para ver otros.
event-sell-ticket-event = Vender una entrada de este evento
event-only-staff-see-draft = Solo tú y tu equipo veis este borrador.
event-you-organise-this-event = Tú organizas este evento.
manage-it = Gestionarlo
event-buyers-hold-last-tickets = Las últimas entradas están reservadas. Las que no se paguen volverán.
event-on-waiting-list = Estás en la lista de espera
event-when-tickets-come-back = Cuando vuelvan entradas y sea tu turno, te las reservaremos y te escribiremos.
event-leave-the-waiting-list = Salir de la lista de espera
event-or-choose-on-map = O elige en el plano
prices = Precios
event-no-fees-held-while = Sin gastos de gestión. Reservadas mientras pagas.
event-prices-include-tax = IVA incluido.
event-sign-in-to-buy = Inicia sesión para comprar
event-needs-account-confirmed = Este evento requiere una cuenta con el correo confirmado.
event-wait-tickets-come-back = Esperar a que vuelvan entradas
event-number-of-tickets = Número de entradas
category = Categoría
category-number = Categoría { $number }
standing = De pie
reduced = Reducida
event-join-the-waiting-list = Apuntarme a la lista de espera
event-sign-in-join-waiting = Inicia sesión para apuntarte
event-choose-your-seats = Elige tus asientos
event-from-buyers-who-cannot = De compradores que no pueden asistir, como mucho al precio que pagaron. Recibes un código nuevo y el suyo deja de funcionar.
event-choose-resale-tickets = Elige entradas de reventa
event-hold-resale-tickets = Reservar entradas de reventa
event-more-resale-tickets = Más entradas de reventa
event-seats-for-name = Asientos para { $name }
event-back-to-the-event = Volver al evento
event-choose-price-each-seat = Elige un precio para cada asiento. Aún no hay nada reservado.
event-choose-a-section-a-section = Elige un sector
event-wait-seats-come-back = Esperar a que vuelvan asientos
event-let-us-find-best = Buscar los mejores asientos
event-sell-all-left = Todas las que quedan las vendes tú
event-nobody-else-ticket-event = Nadie más vende entradas de este evento.
event-tickets-refunded-or-newly = Las entradas reembolsadas o nuevas aparecerán aquí.
event-buyers-hold-last-tickets-not =
    { $count ->
        [one] La última entrada está reservada, pero sin pagar. Una entrada que no se pague a tiempo pasa al primero de su cola.
       *[other] Las últimas { $count } entradas están reservadas, pero sin pagar. Una entrada que no se pague a tiempo pasa al primero de su cola.
    }
event-wait-in-line = Hacer cola
event-held-until-time = reservada hasta las { $time }
event-count-in-line = { $count } en la cola
event-join-the-line = Ponerme en la cola
event-count-them = Estas son { $count } de ellas.
event-price-of-seat = Precio de { $seat }
event-another-buyer-just-taken = Otra persona acaba de reservar { $seats }.
event-tickets-left =
    { $count ->
        [one] Queda { $count } entrada. Las reservamos mientras pagas.
       *[other] Quedan { $count } entradas. Las reservamos mientras pagas.
    }
event-at-least-left = Quedan al menos { $count } entradas. Las reservamos mientras pagas.

## Single tickets

ticket-the-event-has-begun = El evento ha comenzado
available = Disponible
ticket-kept-next-in-line = Reservada para el siguiente
sold = Vendida
ticket-refunded-off-sale = Reembolsada y retirada
off-sale = Retirada de la venta
ticket-on-sale = Tu entrada está a la venta.
ticket-your-changes-are-saved = Tus cambios se han guardado.
ticket-you-are-in-line = Estás en la cola.
ticket-left-line = Has salido de la cola.
ticket-will-email-when-price = Te escribiremos cuando cambie el precio.
ticket-will-hear-no-more = Ya no te avisaremos del precio de esta entrada.
ticket-off-sale-or = La entrada se retira de la venta en cuanto nadie la tenga reservada.
ticket-new-price-set = El nuevo precio se ha guardado.
ticket-your-ticket-is-saved = Tu entrada se ha guardado.
ticket-the-price-has-changed = El precio ha cambiado
you-saw = Antes
ticket-it-costs-now = Ahora cuesta
ticket-nothing-held-nothing-charged = No se ha reservado ni cobrado nada. ¿La quieres al nuevo precio?
ticket-buy-for-price = Comprar por { $price }
no-thanks = No, gracias
all-events = Todos los eventos
starts = Inicio
ticket-on-sale-until = A la venta hasta
ticket-more-seats-event = Más asientos de este evento
ticket-price-and-purchase = Precio y compra
ticket-all-in-no-fees = Precio final, sin gastos añadidos.
ticket-not-sold-by-event = No la vende el organizador, sino alguien que la ofrece aquí.
ticket-from-buyer-who-cannot = De un comprador que no puede asistir, como mucho al precio que pagó.
ticket-manage-the-event = Gestionar el evento
ticket-this-ticket-is-yours = Esta entrada es tuya.
ticket-you-hold-this-ticket = Tienes reservada esta entrada.
ticket-go-on-to-pay = Ir a pagar
ticket-event-begun-nobody-can = El evento ha comenzado, así que ya no se puede comprar esta entrada.
ticket-sale-ended-nobody-can = La venta ha terminado y ya no se puede comprar esta entrada.
ticket-see-other-tickets = Ver otras entradas
ticket-seller-no-longer-here = Su vendedor ya no está, así que no se puede comprar esta entrada.
ticket-buy-tickets-event = Comprar entradas para este evento
ticket-buy-ticket-price = Comprar esta entrada por { $price }
ticket-held-while-pay-nothing = Te la reservamos mientras pagas. No se cobra nada hasta que decidas pagar.
ticket-another-buyer-has-it = La tiene otra persona.
ticket-sold-refunded-not-on = Se vendió y se reembolsó, y ahora no está a la venta.
ticket-seller-taken-off-sale = El vendedor la ha retirado de la venta.
ticket-stop-telling-me-about = Dejar de avisarme del precio
ticket-tell-me-when-price = Avisarme si cambia el precio
ticket-nearest-seats-on-sale = Asientos más cercanos a la venta
ticket-it-is-your-turn = Es tu turno.
ticket-kept-more = Te guardamos la entrada { $time } más.
ticket-number-in-line = Eres el <strong>número { $position }</strong> de { $count } en la cola.
ticket-another-buyer-until = Otra persona la tiene hasta las { $time }.
ticket-if-released-first-in = Si se libera, se ofrece al primero de la cola y nadie más puede comprarla mientras tanto.
ticket-leave-the-line = Salir de la cola
ticket-lose-place-if-join = Pierdes tu puesto. Si vuelves, quedarás al final.
leave = Salir
ticket-held-by-another-buyer = Reservada por otra persona hasta las { $time }. Si no se paga antes, pasa al primero de la cola.
ticket-held-by-another-buyer-if = Reservada por otra persona. Si no se paga a tiempo, pasa al primero de la cola.
ticket-count-people-in-line =
    { $count ->
        [one] Hay una persona en la cola.
       *[other] Hay { $count } personas en la cola.
    }
ticket-you-sell-this-ticket = Tú vendes esta entrada.
ticket-event-begun-nobody-can-buy = Su evento ha comenzado y ya no se puede comprar. Para venderla igualmente, edítala y permite la venta tras el inicio.
ticket-sale-ended-sell-all = Su venta ha terminado. Para venderla igualmente, edítala y retrasa el cierre.
ticket-from-next-release-on = Cuando vuelva a estar libre costará { $next_price }.
edit = Editar
ticket-correct-date-place-or = Corregir fecha, lugar o título
ticket-set-its-next-price = Fijar su próximo precio
ticket-next-price-in-currency = Próximo precio en { $currency }
ticket-buyer-holds-ticket-at = La entrada está reservada al precio actual. El próximo se aplica cuando quede libre. Déjalo vacío para mantener el actual.
ticket-is-the-price-right = ¿Es correcto el precio?
ticket-if-press-button-below = Si lo es, pulsa otra vez el botón.
set = Fijar
ticket-take-it-off-sale = Retirarla de la venta
ticket-nobody-can-buy-any = Ya nadie podrá comprarla.
ticket-buyer-who-holds-may = Quien la tiene reservada aún puede comprarla. Si se libera, queda retirada.
ticket-take-off-sale = Retirar de la venta
ticket-buyer-got-money-back = Su comprador recuperó el dinero. El asiento queda retirado hasta que vuelvas a venderlo.
ticket-it-is-off-sale = Está retirada de la venta.
ticket-leave-empty-keep = Déjalo vacío para mantener { $price }.
ticket-put-on-sale-again = Volver a ponerla a la venta
ticket-all-your-sales = Todas tus ventas
listing-face-value = Precio original: { $amount }
listing-sellers-note = Nota del vendedor
listing-bought-as = Compraste: { $tickets }.
listing-stranded = Nadie puede comprar esta entrada por ahora. Su evento se ha unido a otro, y la tienda aún tiene que trasladarla.
listing-not-adjacent = No están juntos
listing-no-offer-for-number = Ninguna oferta tiene esta cantidad de entradas
listing-held-come-back = Las últimas entradas están reservadas y aún sin pagar. Las que no se paguen a tiempo vuelven a la venta, así que vuelve entonces.
listing-withdrawn-by-shop = Retirada por la tienda
listing-others-or-last = { $others } o { $last }
listing-sold-only-in-quantities = El vendedor solo vende estas entradas en esta cantidad: { $quantities }.
listing-try-quantities = Algunos vendedores solo venden sus asientos juntos. Cantidad posible: { $quantities }.
listing-others-are-ticked = Aún no hay nada reservado. Hemos marcado por ti los demás asientos del vendedor.
listing-buy-count-for-total = Comprar { $count } entradas por { $total }
listing-no-line = Sin cola
listing-held-without-line = Reservada por otra persona. Si no se paga a tiempo, vuelve a la venta. Las entradas que se ofrecen juntas no tienen cola.
listing-change-all = Cambiar todo el anuncio
listing-change-and-relist = Cambiar antes la nota o el precio original
listing-manage-as-operator = Gestionar como operador

## The waiting room

room-opens-with-the-sale = Se abre con la venta
room-letting-people-in = Dando paso
room-paused-no-ticket-free = En pausa: no hay entradas libres
closed = Cerrada
room-turn-over-join-waiting = Tu turno ha pasado; entra de nuevo en la sala de espera
room-under-a-minute = Menos de un minuto
room-wait-unknown = Aún no se sabe
count-min = { $count } min
waiting-room = Sala de espera
room-tickets-event-sold-through = Las entradas de este evento se venden mediante una sala de espera.
room-everybody-who-joins-before = Quien entre antes de abrirse la venta recibe un puesto por sorteo. Llegar antes no da ventaja.
room-sale-open-people-let = La venta está abierta. Se pasa por orden de llegada.
room-sign-in-to-join = Inicia sesión para entrar
room-join-the-waiting-room = Entrar en la sala de espera
room-sale-needs-account-confirmed = Necesitas una cuenta con el correo confirmado, creada antes del { $time }.
room-sale-needs-account-confirmed-email = Necesitas una cuenta con el correo confirmado.
room-account-one-place-however = Cada cuenta tiene un solo puesto, use los dispositivos que use.
room-in-draw = Participas en el sorteo
room-places-drawn-when-sale = Los puestos se sortean al abrirse la venta. Todos los que hayan entrado tienen las mismas opciones.
room-you-are-in-line = Estás en la cola
room-ahead-of-you-about = Delante de ti, aprox.
estimated-wait = Espera estimada
tickets-left = Entradas restantes
room-no-ticket-free-at = Ahora no hay entradas libres. Las que no se paguen volverán, y conservas tu puesto.
room-go-on-within-then = Continúa antes de { $duration }. Después tendrás 10 minutos para elegir entradas.
choose-tickets = Elegir entradas
room-all-tickets-sold-there = Se han vendido todas las entradas. No hace falta que esperes más.
room-see-other-events = Ver otros eventos
room-keep-page-open-updates = Deja esta página abierta: se actualiza sola. Tu puesto se guarda en este navegador, así que recargar ni ayuda ni perjudica.
room-how-can-i-check = ¿Cómo compruebo que el sorteo es justo?
room-draw-follows-from-secret = El sorteo se deriva de un número secreto, fijado de antemano y publicado al abrirse la venta. Esta es su huella (SHA-256):
room-draw-sale-postponed-after = Este es el sorteo { $draw }, porque la venta se aplazó tras abrirse. Todos los que ya entraron participan de nuevo.
room-anybody-can-check-public = Cualquiera puede comprobar <link>el registro público</link> y tu puesto con este comando:
room-anybody-can-check-public-record = Cualquiera puede comprobar <link>el registro público</link> con este comando:
room-everybody-who-joins-before-sale = Quien entre antes de abrirse la venta recibe un puesto por sorteo.
room-tickets-event-sold-through-waiting = Las entradas de este evento se venden mediante una sala de espera. Las eliges cuando sea tu turno.
room-on-sale-from-time = A la venta desde el { $time }
room-sale-opens-in-time = La venta se abre en { $time }.
room-many-people-joining-right = Está entrando mucha gente. Esta página sigue intentándolo sola.
room-time-left-choose-tickets = quedan { $time } para elegir entradas

## Orders, payments and refunds

complimentary = Invitación
cash = Efectivo
card-terminal = Datáfono
invoice = Factura
paid-to-the-organiser = Pagado al organizador
card-online = En línea
no-name = Sin nombre
order-refund-asked-for = Reembolso solicitado
refund-granted = Reembolso concedido
order = Pedido
order-event-count-tickets = { $event } · { $count } entradas
order-title-and-count-more = { $title } y { $count } más
order-refunded-by-the-bank = Reembolsado por el banco
not-paid = Sin pagar
ended = Finalizado
order-payment-not-collected-yet = Pago aún no cobrado
ran-out = Caducado
order-waiting-for-payment = Pendiente de pago
order-waiting-for-the-bank = Esperando al banco
partly-refunded = Reembolsado en parte
confirmed = Confirmado
on-invoice = Con factura
paid = Pagado
refunded = Reembolsado
order-cancelled-by-you = Cancelado por ti
payment-declined = Pago rechazado
order-ticket-taken-off-sale = Se retiró una entrada de la venta
order-released-by-an-operator = Liberado por un operador
cancelled = Cancelado
order-price-below-least-card = El total es inferior al mínimo que puede cobrar esta tienda. Un pedido con más entradas o sin descuento puede funcionar.
order-price-above-most-card = El precio supera el máximo para pagos con tarjeta. El vendedor debe cambiarlo.
order-no-card-can-charged = Este precio no se puede cobrar con tarjeta. El vendedor debe cambiarlo.
order-card-cannot-used-purchase = La tarjeta no se puede usar para esta compra.
order-account-not-enough-money = La cuenta no tiene saldo suficiente.
order-the-card-has-expired = La tarjeta ha caducado.
order-security-code-wrong = El código de seguridad es incorrecto.
order-postal-code-wrong = El código postal es incorrecto.
order-way-to-pay-has-expired = Este medio de pago ha caducado.
order-bank-could-not-reached = No se ha podido contactar con el banco. Inténtalo de nuevo en un momento.
order-bank-could-not-process = El banco no ha podido procesar el pago.
order-card-used-too-often = La tarjeta se ha usado demasiadas veces en poco tiempo.
order-bank-wants-ask-which = Tu banco pide una confirmación que aquí no es posible. Prueba con otra tarjeta.
order-were-not-confirmed-as = No se ha confirmado que seas titular de la tarjeta.
order-bank-gave-no-reason = El banco no ha indicado el motivo.
withdrawn = Retirado
invoice-cancelled = Factura anulada
under-review = En revisión
order-waits-for-the-dispute = Pendiente de la disputa
order-delayed-by-the-shop = Retrasado por la tienda
order-owed-by-box-office = Pendiente en taquilla
order-on-its-way = En camino
order-nothing-to-pay-back = Nada que devolver
order-repaid-by-box-office = Devuelto en taquilla
order-paid-in-another-way = Pagado de otra forma
order-returned-by-the-bank = Devuelto por el banco
order-did-not-arrive = No ha llegado
order-the-whole-order = Todo el pedido
order-part-price = Una parte del precio
resold-tickets = Reventa: { $tickets }
order-event-cancelled-tickets = Evento cancelado: { $tickets }
order-waits-until-bank-decided = Queda pendiente hasta que tu banco resuelva la disputa.
order-refund-waits-for-seller = Aún no se ha pagado, porque antes el vendedor tiene que devolver el dinero. No tienes que hacer nada.
order-delayed-on-side-not = Se ha retrasado por nuestra parte y aún no ha llegado a tu banco.
order-if-paid-invoice-please = Si has pagado la factura, contacta con él e indica tu número de pedido.
order-bought-at-box-office = Compraste en taquilla, así que contacta con ella e indica tu número de pedido.
order-may-take-bank-few = Tu banco puede tardar unos días en mostrarlo.
order-enter-your-name = Escribe tu nombre
order-name-on-the-ticket = Nombre en la entrada
order-ticket-number = Entrada { $number }
order-add-on-number = Extra { $number }
order-optional = (opcional)
order-tick-this-to-continue = Marca esta casilla para continuar.
order-names-and-answers = Nombres y respuestas
order-save-the-answers = Guardar las respuestas
order-answers-are-saved = Las respuestas se han guardado.
order-receipt-needs-correction = Guardar no cambia el <link>recibo</link>. Para eso, el organizador tiene que pulsar después «Corregir el recibo».
order-has-no-questions = El organizador no pregunta nada sobre este pedido.
order-terms-no-withdrawal = Se aplican las condiciones, y no hay derecho de desistimiento para entradas con fecha fija.
order-can-request-refund-after = Puedes solicitar un reembolso tras la compra. Decide el vendedor.
order-only-shop-refuses-refund = Puedes solicitar un reembolso tras la compra. Solo la tienda puede denegarlo.
order-sold-by-name = Vendido por <name>{ $name }</name>.
order-sold-by-private-reseller = Revendido por un particular.
order-sold-by-the-organiser = Vendido por el organizador.
order-sold-by-private-seller = Vendido por un particular, no por el organizador.
order-date-on-cancelled = Se ha cancelado la fecha del { $time }
order-name-is-cancelled = Se ha cancelado { $name }
order-this-event-is-cancelled = Este evento se ha cancelado
pays = Paga
is-declined = Se rechaza
order-too-little-money-on = No tiene saldo suficiente
order-asks-confirm-at-bank = Pide confirmación en el banco
order-pays-but-bank-takes = Paga, pero el banco tarda
order-you-have-more-time = Tienes más tiempo.
order-tickets-released-nothing-charged = Las entradas se han liberado. No se ha cobrado nada.
order-address-corrected-tickets-on = Hemos corregido la dirección y tus entradas van de camino.
order-your-name-is-saved = Tu nombre se ha guardado.
order-not-enough-tickets-were = No quedaban suficientes entradas al precio más bajo, así que el resto tiene el siguiente.
order-best-seats-changed-while = Los mejores asientos han cambiado mientras elegías. Hemos reservado los mejores libres al mismo precio.
order-the-payment-was-declined = El pago se ha rechazado.
order-address-change-first = Esta es la dirección que ya tenemos. Cámbiala primero.
order-tick-at-least-one = Marca al menos una entrada.
order-number-made-time = Pedido { $number }, del { $time }
order-the-organiser-repays-you = El organizador te devuelve el dinero
order-refund-on-way = Tu reembolso está en camino
order-tickets-no-longer-valid =
    { $count ->
        [one] La entrada ya no es válida.
       *[other] Las entradas ya no son válidas.
    }
order-bank-given-money-back = Tu banco te ha devuelto el dinero
order-this-order-has-ended = Este pedido ha finalizado
order-import-undone = El organizador ha deshecho la importación de estas entradas: { $tickets }. Sus códigos ya no son válidos. Esto no cambia lo que pagaste. Si no has recibido entradas nuevas, pregunta al organizador.
order-list-refunds-shows-what = La lista de reembolsos muestra qué ha sido del dinero.
order-refund-did-not-arrive = Tu reembolso no ha llegado
order-money-came-back-us = El dinero nos ha sido devuelto. Lo sabemos y lo enviaremos de nuevo.
order-went-back-as-list = Te hemos devuelto { $amount }, como muestra la lista de reembolsos.
order-went-back-card-paid = Hemos devuelto { $amount } al medio de pago que usaste. Tu banco puede tardar unos días en mostrarlo.
order-tickets-no-longer-yours =
    { $count ->
        [one] La entrada ya no es tuya.
       *[other] Las entradas ya no son tuyas.
    }
order-refund-did-not-not-arrive = Tu reembolso no ha llegado.
order-know-until-sent-again =
    { $count ->
        [one] Lo sabemos. Hasta que se envíe de nuevo, tu entrada sigue siendo válida.
       *[other] Lo sabemos. Hasta que se envíe de nuevo, tus entradas siguen siendo válidas.
    }
order-price-cannot-paid-by = Este precio no se puede pagar con tarjeta
order-nothing-charged-cancel-payment = No se cobra nada. Cancela este pago si quieres liberar las entradas.
order-cancel-this-payment = Cancelar este pago
order-bank-wants-confirm = Tu banco pide una confirmación
order-confirm-payment-at-bank =
    { $count ->
        [one] Confirma el pago en tu banco y vuelve aquí. Mientras, te guardamos la entrada.
       *[other] Confirma el pago en tu banco y vuelve aquí. Mientras, te guardamos las entradas.
    }
order-go-to-the-bank = Ir al banco
order-pay-another-way = Pagar de otra forma
order-cancelling-this-payment = Cancelando este pago
order-pay-another-way-when-cancelled = Podrás pagar de otra forma en cuanto tu banco lo cancele. Si ya se ha pagado, completará tu pedido.
order-confirm-in-app-until = Si la app de tu banco te lo pide, confirma allí el pago. Tu pedido está reservado hasta las { $time }. Si tu dinero llega cuando ya no quedan las entradas, te lo devolvemos íntegro.
order-cancelled-at-bank = Cancelaste el pago en tu banco.
order-unfinished-at-bank = El pago se canceló o no se completó en tu banco.
order-debit-returns = Si tu banco te ha cobrado este intento, el dinero volverá en unos días.
order-earlier-payment-unused = Un pago anterior no pudo completar este pedido.
order-earlier-payment-open = Tu banco aún está procesando un pago anterior de este pedido, así que todavía no necesitas pagar otra vez. Si lo haces, te devolveremos uno de los dos pagos. Si este aviso desaparece y no tienes entradas, ese pago no se ha completado.
order-late-refund-pending = Te devolveremos { $amount } por el mismo medio de pago. Recibirás un correo cuando se haya enviado.
order-other-payment-open = Tu pago de un pedido anterior sigue abierto. Si pagas también aquí, pueden completarse ambos pedidos y pagarás los dos.
order-other-payment-link = Ver el pedido anterior
order-other-browser-result = El resultado del pago aparece en el navegador en el que hiciste el pedido.
order-payment-came-too-late = Tu pago llegó demasiado tarde
order-pay-or-release-first = Aún tienes reservadas estas entradas. Págalas o libéralas antes de elegir otras.
order-finish-this-payment-first = Este pago sigue en curso. Para elegir otras entradas, pulsa primero «Pagar de otra forma».
order-online-banking = Banca en línea
order-leads-to-bank-pays-at-once = Lleva al banco, que paga al instante
order-waiting-for-your-bank = Esperando a tu banco
order-takes-longer-than-usual =
    { $count ->
        [one] Está tardando más de lo normal. Te guardamos la entrada hasta las { $time } y solo se cobra si el pedido se completa.
       *[other] Está tardando más de lo normal. Te guardamos las entradas hasta las { $time } y solo se cobra si el pedido se completa.
    }
order-takes-few-seconds-rarely =
    { $count ->
        [one] Suele tardar unos segundos. No hace falta que esperes: solo se cobra si consigues la entrada.
       *[other] Suele tardar unos segundos. No hace falta que esperes: solo se cobra si consigues las entradas.
    }
order-nothing-was-charged = No se ha cobrado nada.
order-expired = Pedido caducado
order-time-pay-over-tickets =
    { $count ->
        [one] El plazo para pagar ha terminado y ya no te guardamos la entrada. No se ha cobrado nada.
       *[other] El plazo para pagar ha terminado y ya no te guardamos las entradas. No se ha cobrado nada.
    }
order-look-for-tickets-again = Buscar entradas de nuevo
order-look-if-still-there = Ver si { $title } sigue disponible
order-the-payment-has-lapsed = El pago ha caducado
order-bank-ended-payment-before =
    { $count ->
        [one] Tu banco anuló el pago antes del cobro. No se ha cobrado nada y la entrada ya no es tuya.
       *[other] Tu banco anuló el pago antes del cobro. No se ha cobrado nada y las entradas ya no son tuyas.
    }
order-the-payment-was-was-declined = El pago se ha rechazado
order-nothing-charged-tickets-no =
    { $count ->
        [one] No se ha cobrado nada y ya no te guardamos la entrada.
       *[other] No se ha cobrado nada y ya no te guardamos las entradas.
    }
order-back-to-title = Volver a { $title }
order-what-you-paid = Lo que has pagado
your-order-your-order = Tu pedido
order-total = Total
order-total-including-tax = Total, IVA incluido
credited = Abonado
order-no-email-will-come = <strong>No recibirás ningún correo de este pedido.</strong> { $email } no está confirmada y hoy ya ha recibido el máximo de correos sobre entradas gratuitas.
order-save-pdf-now-or = Guarda ahora el PDF o usa <link>Buscar mis entradas</link>.
order-email-tickets-goes =
    { $count ->
        [one] Enviamos el correo con tu entrada a { $email }.
       *[other] Enviamos el correo con tus entradas a { $email }.
    }
order-address-nobody-confirmed-gets = Una dirección sin confirmar solo recibe unos pocos correos al día sobre entradas gratuitas.
order-if-none-comes-save = Si no llega, guarda el PDF o usa <link>Buscar mis entradas</link>.
order-wrong-address-correct-it = ¿Dirección incorrecta? Corrígela
right-address = Dirección correcta
order-send-tickets-order-again = Reenviamos las entradas de este pedido. Usa los códigos de ese correo: los anteriores pueden dejar de funcionar.
order-send-the-tickets-there = Enviar allí las entradas
paid-paid = Pagado.
order-tickets-still-yours = Conservas { $count } de { $total } entradas.
order-the-tickets-are-yours =
    { $count ->
        [one] La entrada es tuya.
       *[other] Las entradas son tuyas.
    }
order-the-add-ons-are-yours =
    { $count ->
        [one] El extra es tuyo.
       *[other] Los extras son tuyos.
    }
order-ticket-transferred = Enviada a otra persona
order-ticket-listed = En reventa
order-ticket-resold = Revendida
order-seller-marked-as-sent = El vendedor la marcó como enviada el { $time }. Si no ha llegado nada, solicita abajo un reembolso.
order-seller-sends-email-address = El vendedor la enviará a tu correo antes del { $time }. Si no, te devolveremos el dinero.
order-seller-is-gone = La cuenta del vendedor está cerrada, así que no cuentes con esta entrada. Si no se ha enviado antes del { $time }, recuperas tu dinero.
order-delivery-waits-for-dispute = El vendedor no tiene que enviarla hasta que tu banco resuelva la disputa.
order-ticket-of-count = Entrada 1 de { $count }
order-ticket-no-code-while = Esta entrada no tiene código mientras esté en reventa.
order-show-both-tickets = Ver las dos entradas
order-show-all-count-tickets =
    { $count ->
        [one] Ver la entrada
       *[other] Ver las { $count } entradas
    }
order-no-code-show = Este pedido no tiene códigos: sus entradas se han cedido, revendido, reembolsado o retirado. En <link>Mis entradas</link> están todas las que tienes.
order-date-venue-or-seat = La fecha, el recinto o el asiento han cambiado desde tu compra. Si no te conviene, solicita abajo un reembolso.
order-sent-ticket-changed = La fecha, el recinto o el asiento han cambiado desde tu compra. Si tu entrada no te sirve, solicita abajo un reembolso. Decide el vendedor o la tienda.
order-refusal-ends = Puedes volver a solicitarlo a partir del { $time }.
order-link-in-email-about = El enlace del correo abre este pedido en cualquier dispositivo. Para guardarlo en una cuenta, <link>pide un enlace a todos tus pedidos</link>.
order-tickets-no-longer-longer-valid = Sus entradas ya no son válidas.
order-organiser-repays-what-paid = El organizador te devuelve lo que pagaste en taquilla.
order-what-paid-them-goes = Lo que pagaste vuelve a tu medio de pago. No tienes que hacer nada.
order-this-event-has-moved = Este evento se ha reprogramado
order-tickets-stay-valid-if = Tus entradas siguen siendo válidas. Si no puedes asistir, <link>solicita un reembolso</link> antes del { $deadline }: se concede al instante.
order-ticket-changed-since-chose = Una entrada ha cambiado desde que la elegiste
order-event-changed-since-chose = El evento ha cambiado desde que elegiste tus entradas
you-chose = Elegiste
order-it-is-now = Ahora es
order-time-left-pay-time = Tiempo para pagar: { $time }
until-clock = (hasta las { $clock })
order-offered-give-tickets-back = Has ofrecido devolver entradas. Siguen siendo válidas hasta que el vendedor acepte.
order-give-tickets-back = Devolver entradas
order-which-tickets-do-not = ¿Qué entradas no necesitas?
order-give-them-back = Devolverlas
order-ask-at-name-order = Contacta con { $contact } e indica el pedido { $number }.
order-reply-email-confirmed-order = Responde al correo de confirmación e indica el pedido { $number }.
order-asked-money-back = Has solicitado un reembolso
order-on-will-find-answer =
    { $count ->
        [one] Fue el { $time }. Verás aquí la respuesta. Hasta entonces, tu entrada sigue siendo válida.
       *[other] Fue el { $time }. Verás aquí la respuesta. Hasta entonces, tus entradas siguen siendo válidas.
    }
order-do-not-get-money = No hay reembolso para { $names }
order-do-not-get-money-back = No hay reembolso
order-answer-request = La respuesta a tu solicitud: «{ $reason }»
order-you-keep-the-ticket = Conservas la entrada.
order-you-keep-these-tickets = Conservas estas entradas.
order-do-question = ¿Tienes alguna pregunta?
order-ask-money-back = Solicitar un reembolso
order-time-refund-requests-over = El plazo para solicitar reembolsos ha terminado. ¿Tienes alguna pregunta?
order-for-which-tickets = ¿Para qué entradas?
order-ask-for-a-refund = Solicitar el reembolso
order-ask-for-amount-back = Solicitar el reembolso de { $amount }
order-do-question-first = ¿Tienes antes alguna pregunta?
order-on-guest-list-as = En la lista de asistentes como { $name }
order-name-guest-list = Tu nombre para la lista de asistentes
your-name = Tu nombre
order-door-finds-tickets-by = Con él encuentran tus entradas en la puerta.
order-save-the-name = Guardar el nombre
order-still-hold-tickets-until =
    { $count ->
        [one] Te guardamos la entrada hasta que acabe el tiempo de arriba.
       *[other] Te guardamos las entradas hasta que acabe el tiempo de arriba.
    }
order-try-another-card-more =
    { $count ->
        [one] Prueba con otro medio de pago: te queda un intento.
       *[other] Prueba con otro medio de pago: te quedan { $count } intentos.
    }
order-try-another-card = Prueba con otro medio de pago.
confirm = Confirmar
pay = Pagar
order-waiting-for-your-your-bank = Esperando a tu banco…
order-organiser-asks-door-finds = Lo pide el organizador, y con él encuentran tus entradas en la puerta.
order-tickets-go-address-need = Enviaremos las entradas a esta dirección. No necesitas una cuenta.
order-card-number-goes-payment = Tus datos de pago van a nuestro proveedor de pagos, nunca a nosotros.
order-payment-provider-card-form = El formulario de nuestro proveedor de pagos necesita JavaScript.
order-test-cards-no-money = Tarjetas de prueba. No se mueve dinero.
order-get-the-free-tickets =
    { $count ->
        [one] Obtener la entrada gratuita
       *[other] Obtener las entradas gratuitas
    }
pay-total = Pagar { $total }
order-i-need-more-time = Necesito más tiempo
order-release-these-seats = Liberar estos asientos
order-release-these-tickets =
    { $count ->
        [one] Liberar esta entrada
       *[other] Liberar estas entradas
    }
order-they-go-next-in =
    { $count ->
        [one] Pasa al siguiente de la cola o vuelve a la venta. No se cobra nada.
       *[other] Pasan al siguiente de la cola o vuelven a la venta. No se cobra nada.
    }
release = Liberar
order-will-find-answer-here = Verás aquí la respuesta.
order-if-refund-granted-box = Si se concede, la taquilla te devuelve el dinero y la entrada deja de ser válida.
order-if-refund-granted-money = Si se concede, el dinero vuelve a tu medio de pago y la entrada deja de ser válida.
your-reason = Tu motivo
order-may-leave-empty-seller = Es opcional. Lo leerá el vendedor. No podrás cambiarlo después.
order-money-did-not-reach = El dinero no te ha llegado. Lo sabemos y sigue siendo tuyo.
refunded-refunded = { $refunded } reembolsados
organiser-name = Organizador: { $name }
order-the-organiser-s-terms = Condiciones del organizador
order-organiser-privacy-notice = Política de privacidad del organizador
order-that-was-all = Eso es todo
order-back-to-the-newest = Volver a los más recientes
order-no-orders-yet = Aún no tienes pedidos
order-tickets-hold-or-bought = Las entradas que reserves o compres aparecerán aquí.
to-pay = Por pagar
waiting-lists = Listas de espera
waiting = En espera
your-turn = Tu turno
number-position = Número { $position }
order-past-and-ended = Pasados y finalizados
order-guest-keep-orders-in = No tienes cuenta. <link>Guarda tus pedidos en una cuenta</link> o <other_link>elimina tu dirección</other_link>.
order-forget-them-in-browser = Olvidarlos en este navegador
older-orders = Pedidos anteriores
order-count-minutes-left-pay =
    { $count ->
        [one] Queda { $count } minuto para pagar
       *[other] Quedan { $count } minutos para pagar
    }
order-count-seconds-left-pay = Quedan { $count } segundos para pagar
one-moment = Un momento
order-no-answer-came-what = No ha habido respuesta. Lo que escribiste sigue aquí: envíalo de nuevo en un momento. Nunca se realiza dos veces.
order-payment-provider-card-form-does = El formulario de nuestro proveedor de pagos no se carga. Inténtalo de nuevo en un momento.
order-payment-provider-does-not = Nuestro proveedor de pagos no responde. No se ha cobrado nada: inténtalo de nuevo en un momento.
order-cancelled = Cancelado

## Bank transfers

bank-transfer = Transferencia bancaria
bank-ways-to-pay = Formas de pago
bank-guarantee = Una transferencia tiene menos garantías que una tarjeta: esta tienda no ve la cuenta bancaria, así que el organizador confirma tu pago y devuelve el dinero por el que no recibas entradas.
bank-offer = A continuación recibirás los datos de la cuenta. Puedes pagar hasta el { $time }.
bank-payer = Persona o empresa que paga
bank-payer-hint = El organizador también encuentra tu pago por este nombre.
bank-enter-payer = Escribe el nombre de la persona o empresa que paga.
bank-order-and-pay = Pedir y pagar { $total } por transferencia
bank-too-late = Este evento empieza demasiado pronto para pagar por transferencia.
bank-waiting-room = No se puede pagar por transferencia mientras este evento tenga sala de espera.
bank-other-tickets = Una transferencia solo sirve para un evento, y no para entradas de reventa.
bank-share-used = Solo una parte de las entradas puede esperar una transferencia, y este pedido la superaría. Elige menos u otras, o inténtalo de nuevo en unos días.
bank-unverified = Para pagar por transferencia necesitas una cuenta con el correo confirmado.
bank-pay-now-instead = También puedes <link>pagar ahora</link>.
bank-ask-organiser = Esta tienda no tiene otra forma de pago, pero puedes pedir entradas al organizador.
bank-guest-chooses-again = Libera estas entradas, regístrate o inicia sesión y vuelve a elegirlas.
bank-release-and-sign-up = Liberar las entradas y registrarme
bank-link-sent = El enlace está en camino. Ábrelo y vuelve después a esta página.
bank-address-is-confirmed = Ya he confirmado mi dirección
bank-only-way = Pides ahora y pagas por transferencia bancaria.
bank-sign-up-first = <link>Regístrate</link> o <other_link>inicia sesión</other_link> antes de elegir entradas.
bank-confirm-first = Puedes <link>confirmar el tuyo ahora</link> o al hacer el pedido.
bank-category-left = { $category }: las transferencias están limitadas, así que ahora puedes pedir { $count } como máximo.
bank-category-none = { $category }: demasiadas entradas esperan una transferencia. Inténtalo de nuevo en unos días.
bank-waiting = A la espera de la transferencia
bank-bar = Transferencia para { $name }, vence el { $date }
bank-due-date = Vence el { $date }
bank-payment-request = Solicitud de pago
bank-holder = Titular de la cuenta
bank-iban = IBAN
bank-reference = Concepto
bank-pay-by = Fecha límite
bank-please-transfer = Transfiere el importe a esta cuenta e indica el concepto tal como aparece aquí.
bank-tickets-follow = Te guardamos las entradas. Llegarán por correo cuando el organizador confirme tu pago, lo que puede tardar unos días.
bank-overdue = La fecha límite ha pasado y el organizador aún no ha confirmado tu pago. Si ya has enviado el dinero, no tienes que hacer nada. Si no, envíalo ahora, porque solo guardamos las entradas hasta el { $time }.
bank-do-not-pay-now = No transfieras nada por ahora, porque la cuenta del organizador no está disponible. Si ya has enviado dinero, confirmará tu pedido o te lo devolverá.
bank-scan-code = Escanea este código con la app de tu banco.
bank-no-invoice = Esta solicitud de pago no es una factura ni un recibo.
bank-cancel-order = Cancelar este pedido
bank-cancel-warning = Las entradas vuelven a la venta. Si ya has enviado dinero, el organizador te lo devuelve.
bank-ended = Ya no te guardamos las entradas.
bank-if-transferred = No se ha cobrado nada a ninguna tarjeta. Si has hecho una transferencia para este pedido, contacta con el organizador e indica tu número de pedido.
bank-do-not-pay = No pagues este pedido. Si ya has enviado dinero, el organizador te lo devuelve.
bank-do-not-pay-late = Ya no pagues este pedido. Si ya has enviado dinero, el organizador confirma el pedido si las entradas siguen libres y, si no, te devuelve el dinero.
bank-voided = El organizador ha retirado la confirmación de este pedido, así que las entradas ya no son válidas.
bank-money-due = El organizador ha recibido { $amount } por este pedido, que ha terminado, y te devolverá el dinero.
bank-money-repaid = El organizador ha registrado que ha devuelto { $amount } en total por este pedido.
bank-refund-outlook = Pagaste por transferencia. Si el dinero no llega, contacta con él e indica tu número de pedido.
email-bank-request-event = Solicitud de pago: { $event }
email-bank-attached = La solicitud de pago va adjunta en PDF.
email-bank-rescheduled-event = Nueva fecha límite de pago: { $event }
email-bank-rescheduled = El organizador ha cambiado la fecha límite de pago. No vuelvas a enviar lo que ya hayas enviado.
email-bank-overdue-event = Recordatorio de pago: { $event }
email-bank-ended-event = Pedido terminado: { $event }
email-bank-money-event = Tu transferencia: { $event }
email-bank-replaces-amount = Si un correo anterior indicaba otro importe pendiente, este lo sustituye.
email-bank-money-corrected = El organizador ha corregido su registro y ya no figura dinero por devolver en este pedido. Si aún esperas dinero, contacta con él e indica tu número de pedido.
email-bank-confirmed = Gracias. El organizador ha confirmado tu transferencia.
email-bank-organiser-repays = Pagaste por transferencia, así que el organizador te devuelve { $amount }.
email-bank-still-waits = Tu pedido sigue reservado a la espera de tu transferencia, que vence el { $time }. Si ya no quieres las entradas, cancela el pedido en su página.

## Season tickets

season-ticket = Abono
season-ticket-name = Abono: { $name }
season-count-tickets =
    { $count ->
        [one] { $count } abono
       *[other] { $count } abonos
    }
season-period = { $count } fechas, del { $first } al { $last }
season-dates = Fechas
season-one-card = Cada plaza tiene una tarjeta, que da acceso en todas las fechas.
season-terms = Si se cancela una fecha, recuperas su parte del precio. Si una fecha cambia, conservas tu plaza y no tienes derecho a reembolso.
season-seat-is-taken = Uno de estos asientos ya no está libre en todas las fechas, así que aún no hay nada reservado. Elige otro.
season-renewals-only-until = Solo renovaciones hasta el { $time }
season-holders-renew-first = Para conservar tu plaza, abre tu pedido anterior y pulsa Renovar. <link>Podemos enviarte su enlace.</link> Las plazas restantes salen después a la venta.
season-renew = Renovar
season-renew-name = Renovar para { $name }
season-seats-yours-until = Puedes renovar tus plazas hasta el { $time }. Después salen a la venta.
season-do-not-renew = No renovar esta plaza
season-seat-is-renewed = Esta plaza ya está en un pedido nuevo.
season-seats-are-in-new-order = Tus plazas para { $name } están en un pedido nuevo.
season-seat-cannot-be-renewed = Una de estas plazas ya no se puede renovar. Aún no hay nada reservado: revisa las plazas de abajo.
season-seat-went-to-another = Otra persona tiene esta plaza en una de las fechas. Pide otra al organizador.
season-seat-has-no-price = Esta plaza no tiene precio en la nueva temporada por ahora. Pregunta al organizador.
season-renew-rest-later = Un pedido admite como máximo { $count } plazas. Renueva las demás después de pagar.
season-tickets-are-yours =
    { $count ->
        [one] El abono es tuyo.
       *[other] Los { $count } abonos son tuyos.
    }
season-card-number = Tarjeta { $number }
season-lost-card = ¿Has perdido esta tarjeta?
season-old-card-stops = Recibes una tarjeta nueva para esta plaza, aquí y por correo. La anterior deja de funcionar. Tampoco valen los códigos de fechas sueltas de esta plaza ni las cesiones aún sin aceptar.
season-new-card = Nueva tarjeta
season-card-is-replaced = La plaza tiene una tarjeta nueva. La anterior ya no funciona.
season-open-date-to-pass-on = Si no puedes asistir, abre la fecha para ceder su entrada. Tu tarjeta sigue valiendo para las demás fechas.
season-ticket-has-own-code = Usa el código propio de esta fecha
season-card-opens-this-too = La tarjeta de tu abono también vale para esta plaza. Si cedes esta entrada, la tarjeta sigue valiendo para las demás fechas.
email-season-use-these-cards = Aquí tienes tus tarjetas. Usa estas, porque una tarjeta nueva sustituye a la anterior de su plaza.
email-season-renew = Renueva tus plazas
email-season-other-dates-stay = Tu abono sigue valiendo para las demás fechas.
email-season-card-stays-valid = Tu abono sigue valiendo para esta fecha.

## My tickets

count-tickets =
    { $count ->
        [one] { $count } entrada
       *[other] { $count } entradas
    }
count-add-ons =
    { $count ->
        [one] { $count } extra
       *[other] { $count } extras
    }
wallet-your-tickets-for-name =
    { $count ->
        [one] Tu entrada para { $name }
       *[other] Tus entradas para { $name }
    }
wallet-ticket-number-of-total = Entrada { $number } de { $total }
previous-ticket = Entrada anterior
wallet-number-of-total = { $number } de { $total }
next-ticket = Entrada siguiente
wallet-qr-code-ticket = Código QR de la entrada
wallet-seller-sends-ticket-no = El vendedor te envía esta entrada, así que aquí no tiene código.
wallet-seller-is-gone = La cuenta del vendedor está cerrada, así que no cuentes con esta entrada.
wallet-see-whether-they-have = Mira si ya lo ha hecho.
wallet-used-on-time = Usada el { $time }
wallet-pdf-of-all = PDF de todas
pdf = PDF
wallet-add-to-calendar = Añadir al calendario
order-number-2 = pedido { $number }
refunds = Reembolsos
wallet-the-code-as-text = El código como texto
wallet-save-as-signed-file = Guardar como archivo firmado
wallet-saved-on-device-opens = Guardada en este dispositivo: se abre sin conexión. Un iPhone puede borrar esta copia tras una semana sin visitas, así que ábrela de nuevo ese día o guarda el PDF.
wallet-offline-or-shop-does = No tienes conexión o la tienda no responde. Esta es la copia guardada en este dispositivo.
wallet-all-my-tickets = Todas mis entradas
wallet-organiser-needs-answer = El organizador necesita una respuesta sobre esta entrada.
wallet-no-ticket-here = Aquí no hay ninguna entrada
wallet-tickets-no-longer-valid = Las entradas para { $name } ya no son válidas. El dinero se devuelve a quien las pagó.
wallet-hold-no-ticket-at = No tienes ninguna entrada en esta dirección. Puede que se haya cedido, revendido, reembolsado o retirado, o que sea de otra cuenta.
wallet-offline-or-shop-does-not = No tienes conexión o la tienda no responde. Las entradas guardadas en este dispositivo se abren igualmente.
wallet-tickets-and-orders = Entradas y pedidos
orders = Pedidos
wallet-tickets-were-ordered-address = Se pidieron entradas sin cuenta con tu dirección.
wallet-add-them-my-account = Añadirlas a mi cuenta
wallet-cancelled-tickets-no-longer = Se ha cancelado { $name } y sus entradas ya no son válidas.
wallet-see-your-order = Ver tu pedido
wallet-no-tickets-yet = Aún no tienes entradas
wallet-tickets-buy-or-appear = Las entradas que compres o recibas aparecerán aquí.
wallet-ordered-as-a-guest = ¿Compraste sin cuenta?
upcoming = Próximamente
past = Anteriores
wallet-more-than-page-can = Esta página solo muestra tus últimas 1000 entradas o pedidos. Las anteriores se abren desde <link>sus pedidos</link>.
used = ya usado

## Transfers and resales

transfer-only-person-who-paid = Solo quien pagó una entrada puede revenderla.
transfer-cannot-be-passed-on = Esta entrada no se puede ceder.
transfer-last-day-is-over = El último día de esta entrada ya ha pasado, así que no se puede revender.
transfer-resale-has-ended = Esta entrada ya no se puede revender.
transfer-send-no-email-sent = No enviamos el correo porque hoy has mandado demasiadas invitaciones. Comparte tú el enlace.
resell = Revender
your-ticket = Tu entrada
transfer-your-ticket-is-listed = Tu entrada está en reventa
transfer-the-listing-is-withdrawn = La oferta se ha retirado
transfer-resell-your-ticket = Revende tu entrada
transfer-buyer-at-moment-if = Ahora la tiene reservada un comprador. Si no completa la compra, la oferta termina y tu código vuelve a funcionar.
transfer-buyer-at-moment = Ahora la tiene reservada un comprador.
transfer-when-sells-refunded-card = Cuando se venda, reembolsaremos { $price } a tu medio de pago y te escribiremos. Tu código no funciona mientras la entrada esté en reventa.
transfer-if-nobody-buys-by = Si nadie la compra antes del { $time }, tu código volverá a funcionar.
transfer-withdraw-the-listing = Retirar la oferta
transfer-your-code-works-again = Tu código vuelve a funcionar.
transfer-money-comes-back-as = Cuando un comprador pague, recibirás el dinero como reembolso en tu medio de pago. Por eso puedes pedir { $price } como máximo. No hay comisión.
transfer-code-does-not-work = Tu código no funciona mientras la entrada esté en reventa. Puedes retirarla hasta que se venda.
transfer-price-in-currency = Precio en { $currency }
transfer-list-for-resale = Poner en reventa
transfer-do-not-hold-ticket = Esta entrada no es tuya
transfer-if-listed-sold-refund = Si la has revendido, el reembolso aparece en tu pedido.
transfer-offered-ticket-friend-code = Has ofrecido esta entrada a otra persona. Tu código funciona hasta que acepte.
transfer-show-the-link = Ver el enlace
transfer-take-it-back = Recuperarla
transfer-listed-resale-at-no = En reventa por { $price }. No tiene código hasta que la retires.
transfer-send-to-a-friend = Enviar a un amigo
transfer = Cesión
transfer-link-on-way = El enlace está en camino
transfer-your-link-is-ready = Tu enlace está listo
transfer-sending-if-does-not = Lo estamos enviando a { $email }. Si no llega, compártelo tú.
transfer-first-person-who-opens =
    { $count ->
        [one] Quien lo abra y acepte primero recibe la entrada, así que compártelo solo con tu amigo. Funciona hasta el { $time }.
       *[other] Quien lo abra y acepte primero recibe las { $count } entradas, así que compártelo solo con tu amigo. Funciona hasta el { $time }.
    }
transfer-copy-the-link = Copiar el enlace
link = Enlace
transfer-your-friend-has-accepted = Tu amigo ha aceptado
transfer-they-now-hold-tickets =
    { $count ->
        [one] Ahora tiene la entrada con un código nuevo. El tuyo ya no funciona.
       *[other] Ahora tiene las { $count } entradas con un código nuevo. El tuyo ya no funciona.
    }
transfer-the-transfer-is-cancelled = La cesión se ha cancelado
transfer-link-no-longer-works = Su enlace ya no funciona y nadie la ha aceptado.
transfer-the-link-has-expired = El enlace ha caducado
transfer-nobody-accepted-in-time = Nadie aceptó a tiempo, así que tu código no ha cambiado.
transfer-back-to-my-tickets = Volver a mis entradas
transfer-tickets-for-you = Entradas para ti
transfer-count-tickets-for-you =
    { $count ->
        [one] Una entrada para ti
       *[other] { $count } entradas para ti
    }
transfer-counted-for-you = { $counted } para ti
transfer-costs-nothing-get-code = Es gratis. Recibes tu propio código y el del remitente deja de funcionar. Acepta antes del { $time }.
transfer-you-accept-as-email = Aceptas como { $email }.
your-email = Tu correo
transfer-send-code-link-back = Te enviamos el código y un enlace para volver a verlo. No necesitas una cuenta.
transfer-accept-the-count-tickets =
    { $count ->
        [one] Aceptar la entrada
       *[other] Aceptar las { $count } entradas
    }
transfer-accept-counted = Aceptar { $counted }
transfer-account-sign-in-first = ¿Tienes una cuenta? <link>Inicia sesión primero</link>.
transfer-link-been-used = Este enlace ya se ha usado
transfer-somebody-already-accepted-tickets =
    { $count ->
        [one] Alguien ya ha aceptado la entrada. Si fuiste tú, abre el enlace del correo que te enviamos o <link>inicia sesión</link>.
       *[other] Alguien ya ha aceptado las { $count } entradas. Si fuiste tú, abre el enlace del correo que te enviamos o <link>inicia sesión</link>.
    }
transfer-this-link-was-cancelled = Este enlace se ha cancelado
transfer-sender-took-tickets-back =
    { $count ->
        [one] El remitente ha recuperado la entrada o ya no puede cederla. Pregúntale.
       *[other] El remitente ha recuperado las { $count } entradas o ya no puede cederlas. Pregúntale.
    }
transfer-this-link-has-expired = Este enlace ha caducado
transfer-worked-until-ask-sender = Funcionaba hasta el { $time }. Pide otro al remitente.
transfer-this-link-is-incomplete = Este enlace está incompleto
transfer-messengers-sometimes-cut-long = Las aplicaciones de mensajería a veces cortan los enlaces largos. Cópialo entero o pide que te lo envíen de nuevo.
which-tickets = ¿Qué entradas?
transfer-when-friend-accepts-they = Cuando tu amigo acepte, recibirá un código nuevo y el tuyo dejará de funcionar. Hasta entonces puedes recuperarla. No necesita una cuenta.
transfer-your-friend-s-email = Correo de tu amigo
transfer-send-by-email = Enviar por correo
transfer-get-link-share = Obtener un enlace

## Accounts and guests

account-use-to-characters = Usa entre 8 y 128 caracteres.
account-there-account-address-already = Ya existe una cuenta con esta dirección.
account-open-link-in-email = Abre primero un enlace nuevo de «Buscar mis entradas». Así se confirma la dirección.
account-needs-fresh-link = <link>Buscar mis entradas</link> te envía ese enlace. Úsalo antes de una hora.
account-then-in-line = Después estarás en la cola.
account-then-continue-checkout = Después pasarás al pago.
account-new-password-set-sign = Tu nueva contraseña se ha guardado. Inicia sesión con ella.
account-orders-in-account-now = Tus pedidos ya están en tu cuenta. Inicia sesión para verlos.
account-your-account-is-erased = Tu cuenta se ha eliminado.
account-your-address-is-erased = Tu dirección se ha eliminado.
account-signed-out-on-every = Has cerrado sesión en todos los dispositivos.
account-see-tickets-orders-sales = Ver tus entradas, pedidos y ventas
account-put-tickets-on-sale = Poner entradas a la venta y modificarlas
account-order-tickets-pay-them = Pedir entradas y pagarlas
account-organiser-chosen-last = Para el último organizador que elegiste
account-organiser-whose-staff-left = Para un organizador cuyo equipo has dejado
for-name = Para { $name }
account-address-changed-sent-link = Tu dirección ha cambiado. Hemos enviado un enlace para confirmarla.
account-address-saved = Tu dirección se ha guardado.
account-address-changed-no-link = Tu dirección ha cambiado, pero no hemos podido enviar el enlace para confirmarla. Pídelo abajo un poco más tarde.
account-password-changed-other-devices = Tu contraseña ha cambiado. Se ha cerrado la sesión en los demás dispositivos.
account-link-on-way-address = Te estamos enviando un enlace.
account-device-signed-out = Se ha cerrado la sesión en ese dispositivo.
account-api-key-revoked-programs = La clave de API se ha revocado. Se rechazará a los programas que la usen.
account-enter-your-current-password = Escribe tu contraseña actual
account = Cuenta
since-day = Desde el { $day }
address-confirmed = Dirección confirmada
account-address-not-confirmed = Dirección sin confirmar
account-api-key-ready = La clave de API { $name } está lista.
account-token-shown-only-once = Su token solo se muestra esta vez:
copy = Copiar
account-program-sends-in-header = El programa lo envía en la cabecera { $code }.
account-send-me-link-confirm = Enviarme un enlace para confirmarla
account-confirm-to-get-orders = ¿Hiciste pedidos sin cuenta con { $email }? Pasarán a esta cuenta cuando hayas confirmado la dirección.
account-confirm-to-buy = Esta venta requiere una dirección confirmada, y { $email } aún no lo está.
account-change-the-address = Cambiar la dirección
new-email = Nuevo correo
current-password = Contraseña actual
account-change-the-password = Cambiar la contraseña
new-password = Nueva contraseña
account-characters-other-devices-signed = De 8 a 128 caracteres. Se cerrará la sesión en los demás dispositivos.
emails = Correos
account-choose-emails-about-sales = Elegir los correos sobre tus ventas
account-where-signed-in = Tus sesiones abiertas
unknown-device = Dispositivo desconocido
account-since-day-last-seen = Desde el { $day }, última vez el { $time }
this-device = Este dispositivo
sign-out = Cerrar sesión
account-sign-out-everywhere = Cerrar todas las sesiones
api-keys = Claves de API
account-key-program-sells-or = Con una clave, un programa vende o compra por ti. Nunca puede cambiar tu cuenta ni sus claves.
created-day = Creada el { $day }
account-key-pinned = Está fijada en la versión 0.3 de la API, que ya no existe, así que sus solicitudes se rechazan. Actualiza su programa y luego deja de fijarla.
account-key-unpin = Dejar de fijar
account-key-unpinned = La clave de API ya no está fijada.
revoke-name = Revocar { $name }
revoke = Revocar
account-create-an-api-key = Crear una clave de API
name = Nombre
account-name-program-recognise-key = El nombre del programa, para que reconozcas la clave. Para cambiar después su nombre o sus permisos, crea otra clave.
account-key-sells-only = La clave solo vende para { $name }.
account-key-sells-only-sells-only = La clave solo vende para ti.
account-another-organiser-choose-them = Para otro organizador, elígelo antes en <link>Gestión</link>.
account-the-program-may = El programa puede
account-create-the-key = Crear la clave
account-erase-the-account = Eliminar la cuenta
account-erase-my-account = Eliminar mi cuenta
account-address-password-deleted-good = Tu dirección y tu contraseña se borran para siempre. Los pedidos se conservan sin tu nombre. Las entradas que compraste siguen siendo válidas: guárdalas antes. No se puede deshacer.
account-seller-unsold-tickets-can = Eres vendedor. Tus entradas sin vender dejarán de estar disponibles. Si organizas un evento futuro con entradas vendidas, cancélalo antes o espera a que termine. Las demás entradas vendidas siguen siendo válidas, pero ya no podrás dar acceso, corregirlas ni ver <link>tus ventas</link>.
account-confirm-your-address = Confirma tu dirección
account-thank-address-confirmed = Gracias. Tu dirección está confirmada.
account-see-what-on-sale = Ver la cartelera
account-tickets-were-ordered-address = Se pidieron entradas sin cuenta con esta dirección, y la cuenta las recibirá. Inicia sesión primero y luego confirma. Si no creaste la cuenta, cierra esta página.
account-another-account-signed-in = Aquí hay otra cuenta abierta. <link>Cierra sesión</link> y abre el enlace de nuevo.
sign-in = Entrar
account-link-no-longer-valid = Este enlace ya no es válido. Puedes pedir otro.
account-to-your-account = Ir a tu cuenta
account-confirm-only-if-created = Confirma solo si creaste tú la cuenta. Recibirá las entradas que se pidan con esta dirección.
account-yes-address-mine = Sí, esta dirección es mía
account-find-my-tickets = Buscar mis entradas
account-if-there-tickets-email = Si hay entradas para { $email }, te estamos enviando un correo con un enlace. Enviamos cinco al día como máximo.
account-if-none-comes-look = Si no llega, mira en el correo no deseado o <link>prueba otra dirección</link>.
account-if-mistyped-address-when = Si escribiste mal la dirección al pagar, contacta con { $contact }.
account-email-link-all-ordered = Te enviamos un enlace a todo lo que pediste sin cuenta. No necesitas contraseña.
email = Correo electrónico
account-address-gave-when-ordered = La dirección que indicaste en el pedido.
account-send-the-link = Enviar el enlace
account-forgot-your-password = ¿Has olvidado tu contraseña?
account-if-there-account-link = Si existe una cuenta para { $email }, te estamos enviando un enlace para cambiar la contraseña. Funciona durante una hora.
account-if-ordered-as-guest = Si compraste sin cuenta, recibirás un enlace a tus entradas.
account-back-to-signing-in = Volver al inicio de sesión
account-mail-link-set-new = Te enviamos un enlace para elegir otra.
account-keep-orders-in-account = Guarda tus pedidos en una cuenta
password = Contraseña
account-characters-long-sentence-best = De 8 a 128 caracteres. Lo mejor es una frase larga.
account-create-the-account = Crear la cuenta
account-do-account-address = ¿Tienes una cuenta con esta dirección?
account-add-orders = Añadirle los pedidos
account-erase-your-address = Eliminar tu dirección
account-erase-your-address-your-address = ¿Eliminar tu dirección?
account-orders-stay-in-books = Tus pedidos quedan en nuestros libros sin ella, y los códigos que guardaste siguen siendo válidos. Ya no podrás abrir los pedidos ni podremos avisarte de cambios o cancelaciones. No se puede deshacer.
account-erase-my-address = Eliminar mi dirección
your-tickets = Tus entradas
account-if-account-address-tickets = Si tienes una cuenta con esa dirección, puede que ya estén en ella: mira en <link>Mis entradas</link>.
account-get-a-new-link = Pedir otro enlace
account-ordered-them-as-guest = Las pediste sin cuenta. Al abrirlas se cierra la sesión de { $email } en este navegador.
account-if-ordered-address-confirmed = Si las pediste con esa dirección y la has confirmado, añádelas a tu cuenta en <link>Mis entradas</link>.
account-open-my-tickets = Abrir mis entradas
account-set-a-new-password = Elige una nueva contraseña
account-link-no-longer-valid-links = Este enlace ya no es válido. Los enlaces funcionan una vez y durante una hora.
account-send-me-another-one = Enviarme otro
account-characters-signed-out-everywhere = De 8 a 128 caracteres. Se cerrarán todas tus sesiones.
account-set-the-password = Guardar la contraseña
account-then-continue-where-were = Después seguirás donde estabas.
account-what-ordered-as-guest = Lo que pediste sin cuenta solo pasa a una cuenta que haya confirmado la misma dirección.
account-pay-held-tickets-first = Paga antes las entradas reservadas. El enlace del correo de un pedido lo abre de nuevo.
account-ordered-as-guest-then = ¿Compraste sin cuenta? Entonces no tienes contraseña y te enviamos un enlace.
account-if-just-paid = Si acabas de pagar, tus entradas llegarán por correo electrónico. No vuelvas a pagar.
account-you-have-an-account = ¿Tienes una cuenta?
new-here = ¿Es tu primera vez?
account-type-email-address-above = Escribe arriba tu correo y elige una contraseña. Con eso basta.
sign-out-sign-out = ¿Cerrar sesión?
unsubscribe = Darse de baja
account-stop-emails-about-price = ¿Dejar de recibir correos sobre el precio de esta entrada? No afecta a los de tus pedidos.
account-no-longer-watch-ticket = Ya no sigues esta entrada ni recibirás correos sobre su precio.

## The door

door-undone-ticket-can-scanned = Deshecho. La entrada se puede escanear de nuevo.
already-in = Ya ha entrado
door-a-ticket-counts-once = Una entrada vale una sola vez.
door-counts-once-a-day = Esta entrada vale una vez al día.
door-money-ticket-went-back = Se devolvió el dinero de esta entrada.
transferred = Transferida
door-code-replaced-by-transfer = Este código se sustituyó por una cesión, una tarjeta nueva o un correo corregido. El titular tiene uno más reciente.
door-listed-for-resale = En reventa
door-code-valid-again-if = El código volverá a valer si su titular retira la oferta.
exchanged = Cambiada
door-buyer-got-another-ticket = El comprador ha recibido otra entrada a cambio.
resold = Revendida
door-buyer-valid-code = Su comprador tiene el código válido.
event-cancelled = Evento cancelado
door-no-ticket-event-valid = Ninguna entrada de este evento es válida.
door-for-another-event = Es para otro evento
door-not-used-up = No se ha marcado como usada.
door-not-one-tickets = No es una de tus entradas
door-another-seller-sold-not = La vendió otro vendedor. No se ha marcado como usada.
door-for-another-gate = Es para otra puerta
door-gate-does-not-admit = No se ha marcado como usada. Esta puerta no admite su categoría.
door-stays-valid-on-its-days = No se ha marcado como usada. Si dejas pasar hoy a su titular, seguirá valiendo en sus días.
door-its-last-day-is-over = Su último día ya ha pasado.
door-for-another-time = Es para otra hora
door-for-another-day = Es para otro día
door-not-used-up-if = No se ha marcado como usada. Si dejas pasar hoy a su titular, no valdrá en su fecha.
door-this-scan-was-undone = Esta lectura se deshizo
door-scan-the-ticket-again = Escanea la entrada de nuevo.
door-not-a-ticket = No es una entrada
door-no-ticket-ours-make = No es una entrada nuestra. Comprueba que el texto esté completo.
door-not-a-valid-ticket = No es una entrada válida
door-code-changed-or-made = El código se ha alterado o se creó en otro sitio.
door-cannot-be-checked = No se puede comprobar
door-key-unknown-ask-guest = Su clave es desconocida. Pide que abran de nuevo la entrada o busca por nombre.
door-no-paid-order-belongs = No corresponde a ningún pedido pagado.
not-valid = No válida
erased-account = Cuenta eliminada
double-entry = Acceso duplicado
door-let-in-offline-at = Acceso sin conexión: { $entry }; también: { $other }
door-let-in-offline-at-entry = Acceso sin conexión: { $entry }
come-in = Adelante
door-already-in-at-entry = Ya entró: { $entry }
door-for-another-day-day = Es para otro día: { $day }
door-not-used-up-used-up = Es para { $name }, { $day }, { $clock }. No se ha marcado como usada.
door-bought-money-given-back = Se compró y después se reembolsó.
door-changed-or-made-elsewhere = Se ha alterado o se creó en otro sitio.
door-key-unknown-holder-can = Su clave es desconocida. Su titular puede abrirla de nuevo para obtener otro código.
door-it-was-already-used = Ya se ha usado.
door-the-event-is-cancelled = El evento se ha cancelado.
door-given-somebody-else-who = Se cedió a otra persona, que tiene un código nuevo.
door-listed-resale-holder-can = Está en reventa. Su titular puede retirar la oferta.
door-exchanged-buyer-another-ticket = Se cambió y el comprador tiene otra entrada.
door-resold-buyer-new-code = Se revendió y su comprador tiene un código nuevo.
door-admitted-of-expected-in = { $admitted } de { $expected } dentro
door-admitted-on-any-day = { $admitted } de { $expected } han entrado algún día
door-event-cancelled-no-ticket = Este evento se ha cancelado. Ninguna entrada es válida.
door-the-camera-s-picture = La imagen de la cámara
door-camera-cannot-used-allow = No se puede usar la cámara. Permítela en tu navegador o escribe el código.
door-start-the-camera = Activar la cámara
door-type-or-paste-code = Escribe o pega un código
check = Comprobar
door-name-email-or-order = Nombre, correo o número de pedido
find = Buscar
door-there-may-more-type = Puede haber más. Escribe más del nombre o la dirección completa.
door-nobody-found-not-every = Sin resultados. No todos los pedidos tienen nombre: prueba con el correo completo.
last-scan = Última lectura:
next = Siguiente
door-this-link-was-revoked = Este enlace se ha revocado
door-this-link-was-replaced = Este enlace se ha sustituido
door-link-was-replaced = Leída con un enlace sustituido
door-admits-nobody-any-more = Ya no da acceso a nadie. Pide otro al organizador.
door-count-conflicts-offline-scans =
    { $count ->
        [one] { $count } conflicto de lecturas sin conexión
       *[other] { $count } conflictos de lecturas sin conexión
    }
order-number-label = Pedido { $number }
door-in-at-entry = Entró: { $entry }
door-came-on-entries = Vino el { $entries }
door-add-ons-list = Extras: { $list }
door-add-on-used = usado
undo = Deshacer
let-in = Dejar pasar
door-admit-now-anyway = Dejar pasar ahora igualmente
door-admit-today-anyway = Dejar pasar hoy igualmente
door-scan-code-ticket-or = Escanea el código de una entrada o pega su texto. Cualquiera puede hacerlo.
door-another-seller-sold-admits = La vendió otro vendedor, así que no vale en tu puerta. No se ha marcado como usada.
door-not-event-at-door = No es para el evento de tu puerta. No se ha marcado como usada.
door-name-your-event-first = Indica primero tu evento
door-this-ticket-is-valid = Esta entrada es válida
door-let-them-in = Deja pasar.
door-ticket-used-now = La entrada queda usada.
door-not-used-up-if-admit = No se ha marcado como usada. Si dejas pasar hoy a su titular, no valdrá en su fecha.
door-several-events-today-ticket = Hoy tienes varios eventos. La entrada no se ha marcado como usada.
door-my-event-let-them = Es mi evento: dejar pasar
door-sell-ticket-counts-once = Tú vendes esta entrada. Pulsa el botón cuando entre su titular.
door-let-them-in-them-in = Dejar pasar
door-checking-does-not-use = Comprobar una entrada no la gasta. Se usa cuando su vendedor deja pasar al titular.
door-already-used-at-time = Ya usada, a las { $time }
door-holder-came-in-on = Su titular entró el { $time }.
door-ticket-not-valid = Esta entrada no es válida
door-event-at-door = El evento de tu puerta
door-tickets-other-events-then = Se rechazarán las entradas de tus otros eventos. Para tu equipo, crea un enlace por puerta en la página del evento.
not-named = Sin indicar
the-ticket = La entrada
door-text-qr-code-or = El texto de su código QR o archivo. Un lector que termine con Intro lo envía.
your-gate = Tu puerta
door-tickets-sell-such-as = Para entradas que vendes tú, como «Puerta B». Cada entrada válida queda usada al instante, y otra comprobación dice cuándo y dónde.
door-use-the-camera = Usar la cámara
venue = Recinto
door-ask-organiser-new-one = Pide otro al organizador.
door-count-scans-not-uploaded =
    { $count ->
        [one] { $count } lectura sin enviar.
       *[other] { $count } lecturas sin enviar.
    }
door-no-network-checking-against =
    { $count ->
        [one] Sin conexión. Se comprueba con la lista de { $count } entrada de las { $clock }.
       *[other] Sin conexión. Se comprueba con la lista de { $count } entradas de las { $clock }.
    }
door-no-network-no-list = Sin conexión y sin lista.
door-page-needs-network-working = Esta página necesita conexión: sin ella hace falta HTTPS.
door-page-needs-network-browser = Esta página necesita conexión: este navegador no puede comprobar códigos sin ella. Actualízalo o usa otro móvil.
door-works-offline-too-list =
    { $count ->
        [one] También funciona sin conexión, con la lista de { $count } entrada de las { $clock }.
       *[other] También funciona sin conexión, con la lista de { $count } entradas de las { $clock }.
    }
door-loading-the-list = Cargando la lista…
not-undone = No se ha deshecho
door-another-event-no-longer = Es para otro evento u otra puerta, ya no es válida o es posterior a la lista. Solo se puede saber con conexión.
door-not-on-the-list = No está en la lista
not-checked = Sin comprobar
no-response = Sin respuesta
door-scan-ticket-again-will = Escanea la entrada de nuevo: no contará dos veces.
checking = Comprobando…
door-browser-cannot-check-offline = Este navegador no comprueba sin conexión
undone = Deshecho
door-ticket-can-scanned-again = La entrada se puede escanear de nuevo.
door-there-more-type-more = Hay más. Escribe más del nombre.
door-nobody-found-without-network = Sin resultados. Sin conexión solo se pueden buscar nombres y números de pedido.

## Printed tickets

pdf-ticket-number-of-count = Entrada { $number } de { $count }
tickets = Entradas
tickets-show = Entradas: { $show }
section = Sector
row = Fila
seat = Asiento
pdf-admits-once-day-do = Vale una vez al día, así que no lo compartas.
pdf-admits-once-do-not = Vale una sola vez, así que no lo compartas.
pdf-show-code-at-door = Muestra este código en la puerta, en papel o en pantalla.
pdf-marks-character-shop-fonts = { $mark } indica un carácter que falta en las fuentes de la tienda. La entrada es válida.

## Receipts

resale = Reventa
refund = Reembolso
refund-delayed = Reembolso, retrasado
receipt-refund-on-its-way = Reembolso, en camino
receipt-the-organiser-of-name = El organizador de { $name }
receipt-an-independent-seller = Un vendedor independiente
tax-rate = Tipo
net = Base
tax = IVA
gross = Total
total = Total
receipt-tax-rate-rate = Tipo impositivo: { $rate }
credit-note = Nota de abono
receipt = Recibo
receipt-seller-erased-their-account = El vendedor ha eliminado su cuenta.
card = Tarjeta
tax-number = NIF
customer = Cliente
receipt-corrected-on = Corregido el { $date }. El cliente es:
receipt-correct = Corregir el recibo
receipt-correction-adds = ¿El cliente no es correcto? Cambia primero las <link>respuestas</link> o el nombre de la factura. Una corrección los añade al recibo con la fecha de hoy y sustituye a la corrección anterior. El número y los importes no cambian, y no se envía ningún correo.
receipt-shows-present-customer = El recibo muestra el cliente actual.
date = Fecha
method = Forma de pago
corrects-receipt = Rectifica el recibo
receipt-cancels-credit-note = Anula el abono
receipt-all-prices-include-tax = Todos los precios incluyen el IVA.
receipt-no-tax-is-charged = No se cobra IVA.
receipt-buyer-bank-taken-amount = El banco del comprador ha recuperado este importe.
receipt-payment-never-collected-sale = El pago nunca se cobró, así que la venta queda anulada.
receipt-ticket-resold-amount-refunded = La entrada se revendió y se reembolsa este importe.
receipt-refund-amount-did-not = El reembolso de este importe no se realizó. Este documento anula su nota de abono.
receipt-this-amount-is-refunded = Se reembolsa este importe.
receipts = Recibos
amount = Importe
receipt-marks-character-shop-fonts = { $mark } indica un carácter que falta en las fuentes de la tienda.
receipt-title-page-page = { $title }, página { $page }
pdf-title = PDF: { $title }
receipt-net-net-tax-tax = Base { $net }, IVA { $tax }
receipt-order-number = Recibo, pedido { $number }
receipt-back-to-the-order = Volver al pedido
sold-by = Vendido por
through = A través de
buyer = Comprador
receipt-method-all-in = { $method }, todo incluido
receipt-paid-by-card-all = Total pagado en línea
receipt-refunded-so-far = Reembolsado hasta ahora
receipt-paid-after-refunds = Pagado tras los reembolsos
print = Imprimir
receipt-receipts-order-number = Recibos, pedido { $number }
receipt-receipts-for-order-number = Recibos del pedido { $number }
no-receipts = No hay recibos
receipt-tax-issued-paid = Se emite un recibo con impuestos por cada pedido pagado si el vendedor ha indicado sus datos.
receipt-tax-of-title = IVA de { $title }
receipt-save-as-pdf-title = Guardar como PDF: { $title }
receipt-save-as-pdf = Guardar como PDF

## Emails

email-ordered-tickets-address = Recibes este correo porque has pedido entradas con esta dirección.
order-number-order-number = Número de pedido
email-link-below-opens-tickets = El enlace de abajo abre tus entradas sin contraseña. Guarda este correo y no lo reenvíes.
ticket = Entrada
email-pdf-print-calendar-file = Adjuntamos un PDF para imprimir y un archivo de calendario.
email-pdf-print-attached = Adjuntamos un PDF para imprimir.
your-order = tu pedido
email-event-and-count-more = { $event } y { $count } más
seller = Vendedor
note = Nota
email-net-at-rate = Base al { $rate } %
email-tax-at-rate = IVA al { $rate } %
email-somebody-probably-asked-if = Recibes este correo porque alguien, probablemente tú, lo ha pedido. Si no has sido tú, nada ha cambiado y puedes ignorarlo.
email-choose-a-new-password = Elige una nueva contraseña
email-link-can-choose-new = Con este enlace puedes elegir una nueva contraseña. Funciona una vez y durante { $duration }.
email-is-this-your-address = ¿Es esta tu dirección?
email-link-confirm-address-works = Con este enlace confirmas tu dirección. Funciona una vez y durante { $duration }.
email-confirm-the-address = Confirmar la dirección
email-account-address = Recibes este correo porque tu cuenta tiene esta dirección.
email-new-api-key-account = Una nueva clave de API para tu cuenta
email-api-key-created-account = Se ha creado una clave de API para tu cuenta. Un programa que la tenga puede actuar en tu nombre.
email-if-did-not-create = Si no la has creado tú, revócala y cambia tu contraseña.
email-show-your-keys = Ver tus claves
email-refund-does-not-affect = Este reembolso no afecta a tus entradas.
email-tickets-no-longer-valid = Estas entradas ya no son válidas.
email-bought-tickets-at-box = Compraste estas entradas en taquilla, así que el organizador te devuelve { $amount }.
email-got-tickets-on-invoice = Recibiste estas entradas con factura. Si se pagó, el organizador te devuelve { $amount }.
email-your-refund-event = Tu reembolso: { $event }
email-please-contact-them-name = Contacta con él e indica tu número de pedido.
email-show-the-order = Ver el pedido
refunded-event = Reembolsado: { $event }
email-box-office-recorded-repaid = La taquilla ha registrado que te ha devuelto { $amount }.
email-invoice-cancelled-event = Factura anulada: { $event }
email-organiser-cancelled-unpaid-invoice = El organizador ha anulado tu factura pendiente, así que no tienes que pagar { $amount }.
changed-event = Cambio: { $event }
email-seller-changed-tickets = El vendedor o la tienda ha cambiado el evento, la fecha, el lugar o los asientos de tus entradas.
email-changed-ask-for-refund = Si no te conviene, solicita un reembolso en la página de tu pedido.
email-changed-ask-for-refund-sent = Si tu entrada no te sirve, solicita un reembolso en la página de tu pedido. Decide el vendedor o la tienda.
email-tickets-are-now = Así quedan ahora.
email-show-your-tickets = Ver tus entradas
email-refund-cancelled-show-been = Se ha realizado el reembolso de este evento cancelado.
email-payment-never-collected-order = Tu pago nunca se cobró, así que el pedido queda cancelado y sus entradas no son válidas.
email-credit-note-event = Nota de abono: { $event }
email-credit-note-attached = Adjuntamos tu nota de abono.
email-your-new-tickets-event = Tus nuevas entradas: { $event }
email-box-office-exchanged-tickets = La taquilla ha cambiado entradas de tu pedido. Los códigos anteriores ya no funcionan.
email-no-longer-valid = Ya no es válida: { $event } · { $ticket }
email-tickets-order-now-nothing = Estas son ahora las entradas de tu pedido. No se ha cobrado ni reembolsado nada.
confirm-now = Confirmar ahora
pay-now = Pagar ahora
email-joined-waiting-list-event = Recibes este correo porque te apuntaste a la lista de espera de este evento.
email-turn-event = Es tu turno: { $event }
email-tickets-become-free-held = Se han liberado entradas y te las reservamos durante { $duration }.
email-after-they-go-next = Después pasarán al siguiente de la lista de espera.
email-held-for-duration-event = Reservadas durante { $duration }: { $event }
email-free-tickets-held-another = Te reservamos estas entradas gratuitas { $duration } más.
email-if-do-not-confirm = Si no confirmas tu pedido en ese plazo, quedarán libres.
email-tickets-held-another-their = Te reservamos estas entradas { $duration } más, y su precio no cambiará.
email-if-do-not-pay = Si no pagas en ese plazo, volverán a la venta.
email-address-given-tickets = Recibes este correo porque se indicó esta dirección para estas entradas.
email-tickets-moved-another-address = Unas entradas han pasado a otra dirección
email-buyer-or-organiser-corrected = El comprador o el organizador ha corregido la dirección de unas entradas que te enviamos. Los códigos de aquel correo ya no funcionan.
email-if-did-not-buy = Si no las compraste, no tienes que hacer nada. Si son tuyas y no lo has pedido, contacta con el organizador.
email-other-orders-not-changed = Tus otros pedidos no han cambiado.
event = Evento
email-tickets-event = Recibes este correo porque tienes entradas para este evento.
cancelled-event = Cancelado: { $event }
email-event-cancelled-waiting-list = Este evento se ha cancelado y su lista de espera ha terminado. No has pagado nada por tu puesto.
further-tickets = Otras entradas
email-show-the-event = Ver el evento
email-event-cancelled-tickets-no = Este evento se ha cancelado y sus entradas ya no son válidas.
email-refunding-card-paid-do = Reembolsamos { $amount } al medio de pago que usaste. No tienes que hacer nada. Tu banco puede tardar unos días en mostrarlo.
email-money-goes-back-person = El dinero se devuelve a quien pagó tus entradas.
moved = Reprogramado
email-event-now-takes-place = Este evento se celebra ahora el { $time }, en { $place }. Todas las entradas siguen siendo válidas.
email-event-now-begins-days = Este evento empieza ahora el { $time }, en { $place }. Todas las entradas siguen siendo válidas. Tus entradas de día son para: { $days }.
email-it-was-name = Antes se llamaba «{ $name }».
email-on-at = Antes era el { $start }, en { $place }.
email-it-was-on-start = Antes era el { $start }.
email-it-was-at-place = Antes era en { $place }.
email-if-cannot-come-ask = Si no puedes asistir, solicita un reembolso en la página de tu pedido antes del { $time }. Se concede al instante para las entradas sin usar que pagaste y aún conservas.
email-from-the-organiser = Del organizador
reminder = Recordatorio
email-event-starts-on-show = Este evento empieza el { $time }. Muestra tu código en la puerta.
email-event-starts-days = Este evento empieza el { $time }. Tus entradas de día son para: { $days }. Muestra tu código en la puerta.
email-open-tickets-once-before = Abre tus entradas una vez antes de salir o guarda el PDF: así tu móvil las mostrará sin conexión.
email-if-bank-still-shows = Si tu banco aún muestra un importe, se liberará o se devolverá en unos días.
email-had-outage-checking-payments = Hemos tenido una avería y estamos revisando los pagos de ese periodo. Si has pagado este pedido, recibirás tus entradas en otro correo o te devolveremos el dinero.
email-thank-order = Gracias por tu pedido.
email-organiser-needs-answers = El organizador necesita algunas respuestas. Abre tus entradas y elige «Nombres y respuestas».
email-thank-payment = Gracias por tu pago.
email-your-tickets-event = Tus entradas: { $event }
email-no-longer-held-event = Reserva caducada: { $event }
email-time-confirm-run-out = El plazo para confirmar ha terminado, así que estas entradas quedan libres.
email-time-pay-run-out = El plazo para pagar ha terminado, así que estas entradas vuelven a la venta. No has pagado nada.
email-time-pay-run-out-tickets = El plazo para pagar ha terminado, así que estas entradas ya no están reservadas.
email-no-longer-available-event = Ya no disponible: { $event }
email-tickets-order-no-longer = Hay entradas de este pedido que ya no están a la venta, así que se ha cancelado.
email-you-have-paid-nothing = No has pagado nada.
email-sent-to-you = Enviado para ti
email-seller-says-they-sent = El vendedor indica que te ha enviado estas entradas.
email-if-nothing-arrived-ask = Si no ha llegado nada, solicita un reembolso en la página del pedido. El vendedor no puede rechazarlo.
email-not-sent-in-time = No enviadas a tiempo
email-seller-not-sent-tickets = El vendedor no ha enviado estas entradas a tiempo, así que te devolvemos el dinero.
email-seller-sends-tickets-address = El vendedor enviará a esta dirección tus entradas para { $event }. No recibirás ningún código.
email-if-they-not-done = Si no lo hace antes del { $deadline }, te devolveremos el dinero.
email-earlier-refund-had-not = Un reembolso anterior no te había llegado.
email-money-ticket-resold = Es el dinero de la entrada que has revendido.
email-tickets-no-longer-valid-others = Estas entradas ya no son válidas. Las demás no se ven afectadas.
email-taken-tickets-back-no = Hemos anulado estas entradas. No queda dinero por reembolsar.
email-bank-did-not-take = Tu banco no aceptó el reembolso, así que te hemos pagado { $amount } de otra forma.
email-given-back-bank-may = Hemos devuelto { $amount }. Tu banco puede tardar unos días en mostrarlo.
email-partly-refunded-event = Reembolso parcial: { $event }
email-given-back-bank-may-take = Hemos devuelto { $sum } de { $total }. Tu banco puede tardar unos días en mostrarlo.
email-your-tickets-stay-valid = Tus entradas siguen siendo válidas.
email-order-shows-which-tickets = Tu pedido muestra qué entradas se han reembolsado.
email-refund-delayed-event = Tu reembolso se retrasa: { $event }
email-you-get-a-refund = Recibirás un reembolso de { $amount }.
email-tried-give-money-back = Intentamos devolverte el dinero, pero no llegó.
email-late-refund-contact = Ponte en contacto con nosotros si aún no lo hemos resuelto contigo.
email-know-about-will-try = Lo sabemos y volveremos a intentarlo. No tienes que hacer nada.
email-money-back-from-bank = Devolución de tu banco: { $event }
email-disputed-payment-bank-given = Disputaste este pago y tu banco te ha devuelto el dinero.
email-asked-money-back-cannot = Has solicitado un reembolso. No podemos reembolsar este pedido.
email-asked-money-back-cannot-refund = Has solicitado un reembolso. No podemos reembolsar estas entradas.
email-no-refund-event = Sin reembolso: { $event }
the-reason = El motivo:
email-somebody-asked-us-send = Recibes este correo porque alguien ha pedido las entradas de esta dirección o la ha indicado para las suyas. Si no has sido tú, puedes ignorarlo.
email-your-tickets-and-orders = Tus entradas y pedidos
email-link-leads-orders-address = El enlace lleva a los pedidos de esta dirección.
email-show-your-orders = Ver tus pedidos
email-here-tickets-again-use = Aquí tienes de nuevo tus entradas. Usa estos códigos, porque corregir la dirección puede anular los anteriores.
email-link-also-leads-other = También lleva a las demás entradas pedidas sin cuenta con esta dirección. Durante una hora te permite guardarlas en una cuenta o eliminar tu dirección.
email-somebody-entered-address-if = Recibes este correo porque alguien ha escrito esta dirección. Si no le conoces, ignóralo.
email-accepted-tickets-address = Recibes este correo porque has aceptado entradas con esta dirección.
email-offered-tickets-somebody = Recibes este correo porque has ofrecido entradas a alguien.
email-listed-ticket-resale = Recibes este correo porque has puesto una entrada en reventa.
email-address-address-not-confirmed = { $address } (dirección sin confirmar)
somebody = Alguien
email-tickets-for-you-event = Entradas para ti: { $event }
email-offers-tickets-costs-nothing =
    { $count ->
        [one] { $sender } te ofrece una entrada. Es gratis y no necesitas una cuenta.
       *[other] { $sender } te ofrece { $count } entradas. Es gratis y no necesitas una cuenta.
    }
email-link-works-once-whoever = El enlace funciona una vez y durante { $duration }. Quien lo abra primero puede aceptar, así que no lo reenvíes.
email-see-the-offer = Ver la oferta
email-accepted-tickets-show-code =
    { $count ->
        [one] Has aceptado una entrada. Muestra el código en la puerta.
       *[other] Has aceptado { $count } entradas. Muestra el código en la puerta.
    }
email-transfer-accepted-event = Cesión aceptada: { $event }
email-link-used-accept-tickets =
    { $count ->
        [one] Tu enlace se ha usado para aceptar una entrada.
       *[other] Tu enlace se ha usado para aceptar { $count } entradas.
    }
email-new-holder-code-their = El nuevo titular tiene su propio código. El tuyo ya no funciona, ni en el correo ni en papel.
email-show-your-other-tickets = Ver tus otras entradas
email-nobody-accepted-transfer-event = Nadie ha aceptado tu cesión: { $event }
email-link-expired-still-hold =
    { $count ->
        [one] El enlace ha caducado. Sigues teniendo una entrada y tu código no ha cambiado.
       *[other] El enlace ha caducado. Sigues teniendo { $count } entradas y tu código no ha cambiado.
    }
email-ticket-no-longer-valid = Tu entrada ya no es válida: { $event }
email-person-who-bought-ticket = Quien compró esta entrada ha recuperado el dinero, o su pago ha fallado.
email-code-no-longer-works = Su código ya no funciona. Pregunta a quien te la envió.
email-listed-for-resale-event = En reventa: { $event }
email-when-sells-refunded-card = Cuando se venda, reembolsaremos { $price } al medio de pago que usaste.
email-code-does-not-work = Tu código no funciona mientras la entrada esté en reventa. Para usarla, retira la oferta.
email-show-the-listing = Ver la oferta
email-ticket-sold-event = Tu entrada se ha vendido: { $event }
email-refunding-card-paid = Reembolsamos { $refund } al medio de pago que usaste.
email-payment-came-too-late = Este pago ya no pudo completar el pedido, así que no ha comprado ninguna entrada. Si también pagaste de otra forma, esas entradas siguen siendo válidas.
email-payment-may-still-arrive = Tu pago sigue abierto. Si se completa, recibirás las entradas o todo tu dinero.
email-buyer-code-their-own = El comprador tiene su propio código. El tuyo ya no funciona, ni en el correo ni en papel.
email-buyer-payment-failed-listing = El pago del comprador ha fallado, así que la oferta ha terminado.
email-nobody-bought-in-time = Nadie la ha comprado a tiempo, así que la oferta ha terminado.
email-ticket-used-at-door = La entrada se ha usado en la puerta, así que la oferta ha terminado.
email-organiser-no-longer-allows = El organizador ya no permite la reventa, así que la oferta ha terminado.
email-listing-ended-payment-cannot = La oferta ha terminado porque ahora no se puede reembolsar tu pago para una reventa.
email-ticket-not-resold = Tu entrada no se ha revendido: { $event }
email-nothing-is-refunded = No se reembolsa nada.
email-ticket-still-yours-code = La entrada sigue siendo tuya y tu código vuelve a funcionar.
email-show-your-ticket = Ver tu entrada
email-joined-waiting-list-list-event = Recibes este correo porque te apuntaste a la lista de espera de este evento.
email-tickets-for-resale-event = Entradas en reventa: { $event }
email-other-buyers-reselling-tickets = Otros compradores revenden entradas para este evento. No están reservadas para ti: serán de quien las pida primero.
email-keep-place-on-waiting = Conservas tu puesto en la lista de espera. No te avisaremos de más reventas.
email-now-price-event = Ahora { $price }: { $event }
email-watch-ticket-can-stop = Recibes este correo porque sigues esta entrada. Puedes dejar de hacerlo en su página.
email-price-ticket-watch-changed = Ha cambiado el precio de una entrada que sigues.
email-show-the-ticket = Ver la entrada
email-line-closed-event = Ya no está a la venta: { $event }
email-line-closed = La entrada que esperabas se ha retirado de la venta. Tu puesto en la cola ha terminado, y también cualquier reserva para ti.
email-line-closed-reason = Recibes este correo porque estabas en la cola de esta entrada.
email-in-line-ticket-can = Recibes este correo porque estás en la cola de esta entrada. Puedes salir de ella en su página.
email-ticket-waiting-free-again = La entrada que esperas vuelve a estar libre. Te la guardamos durante { $duration }.
email-after-offered-next-in = Después se ofrecerá al siguiente de la cola.
buy-it = Comprarla
email-no-code-ticket-passed = Sin código: esta entrada se ha cedido, puesto en reventa o reembolsado.
email-show-each-code-at = Muestra cada código en la puerta.
email-no-code-passed-on = (sin código: cedida, en reventa o reembolsada)
email-show-each-code-pdf = Muestra cada código del PDF en la puerta.

## Error pages

failure-page-open-too-long = Esta página ha estado abierta demasiado tiempo, o has iniciado o cerrado sesión. No se ha hecho nada. Lo que escribiste sigue aquí: revísalo y envíalo de nuevo.
failure-browser-sent-no-cookie = Tu navegador no ha enviado ninguna cookie, así que no sabemos si el formulario es tuyo. No se ha hecho nada. Envíalo de nuevo. Si no funciona, permite las cookies de este sitio en tu navegador.
failure-not-possible-at-moment = Esto no es posible en este momento.
a-moment = un momento
failure-form-out-date = Este formulario ha caducado
failure-came-from-another-site = Esto procede de otro sitio
failure-another-site-asked-in = Otro sitio lo ha pedido en tu nombre, así que no lo hemos hecho. Si lo enviaste desde este sitio, su operador debe indicar la dirección que usas con --public-url.
another-address = Otra dirección
failure-belongs-somebody-else = Esto pertenece a otra persona
failure-signed-in-but-another = Has iniciado sesión, pero esta página es de otra cuenta.
failure-this-account-is-banned = Esta cuenta está bloqueada
failure-can-neither-buy-nor = No puede comprar ni vender.
failure-not-for-this-account = No disponible para esta cuenta
failure-only-approved-accounts-sell = Aquí solo venden las cuentas aprobadas
failure-if-organise-events-at = Si organizas eventos en esta tienda, pide a su operador que apruebe tu cuenta. Los operadores aprueban las cuentas en /operator/sellers, también la suya.
failure-role-does-not-allow = Tu rol no lo permite.
nothing-here = Aquí no hay nada
failure-there-no-such-page = Esta página no existe. Puede que la dirección esté mal escrita o que su contenido ya no exista.
failure-too-many-orders-ran = Han caducado demasiados pedidos tuyos
failure-can-hold-tickets-again = Podrás volver a reservar entradas en { $duration }.
failure-a-little-too-fast = Demasiado rápido
failure-more-requests-came-from = Han llegado demasiadas solicitudes desde aquí. Inténtalo de nuevo en { $duration }.
failure-lost-sight-request = No sabemos qué ha pasado con tu solicitud
failure-may-been-done-or = Puede que se haya realizado o no. Envíala otra vez: nunca se realiza dos veces.
failure-many-people-want-tickets = Mucha gente quiere entradas ahora mismo
failure-nothing-done-nothing-charged = No se ha hecho ni cobrado nada. Tus reservas se mantienen. Inténtalo de nuevo en { $duration }.
failure-sales-pause-moment = La venta se detiene un momento
failure-servers-agreeing-on-who = Nuestros servidores se están coordinando. No se ha hecho ni cobrado nada. Tus reservas se mantienen.
failure-something-of-ours-broke = Algo ha fallado por nuestra parte
failure-not-fault-nothing-charged = No es culpa tuya. Esta página no ha cobrado nada.
failure-that-did-not-work = No ha funcionado
failure-form-could-not-read = No se ha podido leer el formulario. Vuelve atrás y envíalo de nuevo.
failure-page-opens-by-itself = Esta página se abrirá sola en cuanto pueda.
failure-send-it-again = Enviar de nuevo
back = Volver
failure-if-write-us-name = Si nos escribes, indica esta solicitud: { $request_id }

## Rejections, by the API's code

refusal-ticket_reserved = Otra persona se ha adelantado.
refusal-ticket_reserved_by_you = Ya tienes reservada esta entrada.
refusal-ticket_sold = Esta entrada se acaba de vender.
refusal-ticket_withdrawn = La entrada se ha retirado de la venta.
refusal-sale_ended = La venta de esta entrada ha terminado.
refusal-seller_banned = Esta entrada no está a la venta.
refusal-own_ticket = Esta entrada la vendes tú.
refusal-too_many_locks = No puedes reservar más entradas. Paga o libera alguna primero.
refusal-ticket_available = Esta entrada vuelve a estar libre: puedes comprarla.
refusal-line_closed = La cola de esta entrada se acaba de cerrar.
refusal-no_line = Las entradas que se ofrecen juntas no tienen cola.
refusal-show_merged = Este evento se ha unido a otro. Sus entradas se venden allí.
refusal-withdrawn_by_operator = La tienda ha retirado esta entrada de la venta.
refusal-face_value_required = Esta tienda exige el precio original de la entrada.
refusal-above_face_value = Esta tienda no permite un precio superior al original.
refusal-line_full = La cola de esta entrada está llena.
refusal-too_many_places = No puedes estar en más colas. Sal de alguna primero.
refusal-too_many_watchers = Este precio no admite más seguidores.
refusal-too_many_watches = No puedes seguir más precios. Deja alguno primero.
refusal-ticket_not_editable = Un comprador tiene esta entrada, así que su precio no puede cambiar.
refusal-ticket_not_withdrawn = La entrada ya está a la venta o la tiene un comprador.
refusal-order_expired = El plazo para pagar ha terminado.
refusal-order_cancelled = Este pedido está cancelado.
refusal-order_complete = Este pedido ya está pagado.
refusal-payment_in_progress = Hay un pago en curso. Espera primero a tu banco.
refusal-extensions_used_up = Ya has usado todo el tiempo adicional.
refusal-attempts_used_up = No se pueden hacer más intentos de pago para este pedido.
refusal-answers_required = Responde primero a las preguntas obligatorias.
refusal-answers_closed = El plazo de cesión ha terminado, así que solo el organizador puede cambiar una respuesta.
refusal-nothing_to_correct = Este pedido no tiene ninguna respuesta para el recibo. Añade una pregunta cuya respuesta se imprima en el recibo y respóndela primero.
refusal-payment_abandoned = Ese pago se ha cancelado. Puedes pagar de nuevo.
refusal-payments_off = Esta tienda no acepta pagos aquí. Compra tus entradas al organizador.
refusal-idempotency_key_reused = Ya hemos procesado este formulario con lo que escribiste primero. Revisa el resultado antes de enviarlo de nuevo.
refusal-incomplete_set = Las entradas de un grupo solo se venden y se cambian juntas. Elígelas todas.
refusal-slot_closed = Esta hora está cerrada. Elige otra.
refusal-season_over = Esta temporada no tiene más fechas.
refusal-season_room_active = No está a la venta mientras una de sus fechas tenga sala de espera.
refusal-season_total_changed = El total ha cambiado. Aún no hay nada reservado: estos son los precios actuales.
refusal-renewals_only = Por ahora solo los abonados pueden renovar sus plazas.
refusal-renewal_over = El plazo de renovación ha terminado.
refusal-not_renewable = Una de estas plazas ya está renovada, o este pedido no da derecho a ella.
refusal-sold_out = No quedan suficientes entradas.
refusal-all_held = Las últimas entradas están reservadas. Las que no se paguen volverán: inténtalo pronto.
refusal-guest_has_order = Ya tienes entradas reservadas. Págalas, libéralas o inicia sesión.
refusal-stock_available = Vuelve a haber entradas: ya puedes reservarlas.
refusal-ticket_required = Un extra solo se vende con una entrada para este evento. Elige también una entrada. Si ya tienes una, abre primero el enlace de su correo en este navegador o inicia sesión.
refusal-other_gate = Es un extra, que no da acceso al evento. Escanéalo en una puerta para su categoría.
refusal-verified_account_required = Este evento requiere una cuenta con el correo confirmado.
refusal-ticket_changed = No se ha cobrado nada. Revisa el cambio y paga solo si aún te interesa.
refusal-version_mismatch = Alguien ha cambiado esto en el mismo momento. Aún no se ha guardado nada: guarda de nuevo.
refusal-version_too_low = Aún no es posible: un operador debe subir antes la versión del clúster.

## Errors, by the API's code and field. English pages show the API's own message instead

error-invalid = No es válido. Revisa lo que has escrito.
error-invalid-email = Escribe un correo como nombre@example.org.
error-invalid-password = Usa entre 8 y 128 caracteres y evita las contraseñas comunes.
error-invalid-newPassword = Usa entre 8 y 128 caracteres y evita las contraseñas comunes.
error-invalid-price = Escribe un precio como 20,00.
error-ambiguous = Es ambiguo. No uses separadores de miles.
error-required = Rellena este campo.
error-too_long = Es demasiado largo.
error-too_large = Es demasiado grande.
error-too_many_decimals = Tiene demasiados decimales.
error-raw_card_number = No escribas nunca aquí un número de tarjeta.
error-rate_limited = Ha habido demasiados intentos. Inténtalo más tarde.
error-too_many_requests = Lo has pedido demasiadas veces. Inténtalo más tarde.
error-wrong_address = Esta tienda tiene otra dirección web.
error-account_required = Para esto necesitas una cuenta.
error-account_too_new = Tu cuenta se creó demasiado tarde para esta venta.
error-banned = Esta cuenta está bloqueada.
error-invalid_credentials = El correo o la contraseña son incorrectos.
error-wrong_password = La contraseña es incorrecta.
error-password_too_short = Un operador necesita una contraseña de al menos 12 caracteres.
error-email_required = Escribe tu correo.
error-email_not_proven = Abre primero un enlace nuevo de «Buscar mis entradas».
error-link_invalid = Este enlace está incompleto, usado o caducado.
error-awaits_bank_transfer = Un pedido espera tu transferencia. Espera las entradas o cancélalo si aún no has enviado el dinero.
error-balance_open = Tu cuenta aún tiene saldo o una entrada por enviar.
error-organiser_has_sales = Organizas un evento futuro con entradas vendidas.
error-refunds_owed = Tus compradores aún esperan reembolsos.
error-last_administrator = Solo tu cuenta administra esta tienda. Da primero ese rol a otra cuenta.
error-too_many_api_keys = No puedes tener más claves.
error-above_max_price = Las entradas que quedan cuestan más.
error-no_adjacent_seats = No hay tantos asientos libres juntos.
error-buyer_limit = Supera el máximo de entradas por persona de este evento.
error-add_on_limit = Supera el máximo por persona de este extra.
error-too_many_tickets = Son demasiadas entradas para un pedido.
error-too_many_guest_orders = Regístrate para hacer más pedidos.
error-too_many_locks_from_address = Hay demasiadas entradas sin pagar reservadas desde tu red.
error-currencies_differ = Un pedido solo puede tener una moneda.
error-price_changed = El precio ha cambiado.
error-price_not_available = Este precio no está disponible.
error-price_too_small = Este precio es demasiado bajo para pagarlo con tarjeta.
error-sale_not_started = La venta aún no ha empezado.
error-sale_suspended = La venta está suspendida.
error-show_cancelled = Este evento se ha cancelado.
error-pass_has_order = Ya tienes entradas reservadas. Págalas o libéralas primero.
error-not_your_turn = Aún no es tu turno.
error-room_full = Eres el siguiente. Espera un momento.
error-turn_missed = Tu turno ha pasado. Entra de nuevo en la sala de espera.
error-rank_used = Este puesto ya se ha usado. Entra de nuevo en la sala de espera.
error-foreign_token = Este puesto es de otra cuenta.
error-order_refunded = Este pedido se ha reembolsado.
error-already_refunded = Esta entrada ya se ha reembolsado.
error-not_refundable = No hay nada que reembolsar.
error-refund_asked = Tu solicitud aún espera respuesta.
error-refund_refused = Tu solicitud se ha rechazado.
error-refund_deadline_passed = El plazo para solicitar reembolsos ha terminado.
error-already_admitted = El titular ya ha entrado.
error-not_admitted = Esta lectura no ha usado la entrada.
error-too_many_undos = Las lecturas de esta entrada se han deshecho demasiadas veces.
error-not_holder = Esta entrada no es tuya.
error-ticket_admitted = Esta entrada ya se ha usado.
error-ticket_offered = Esta entrada se está transfiriendo. Recupérala primero.
error-ticket_listed = Esta entrada está en reventa. Retírala primero.
error-ticket_resold = Esta entrada se ha revendido.
error-ticket_transferred = Esta entrada se ha transferido.
error-ticket_refunded = Esta entrada se ha reembolsado.
error-sent_by_seller = Esta entrada la envía el vendedor, así que no se puede ceder aquí.
error-transfer_closed = Las entradas de este evento ya no se pueden ceder ni revender.
error-transfer_used = La cesión ya se ha aceptado.
error-transfer_cancelled = La cesión se ha cancelado.
error-transfer_expired = La cesión ha caducado.
error-own_transfer = No puedes aceptar tu propia cesión.
error-too_many_offers = Ha habido demasiadas cesiones y ofertas.
error-resale_forbidden = El organizador no permite la reventa.
error-resale_price_too_high = Puedes pedir como máximo lo que pagaste.
error-charge_not_captured = Tu pago aún se está procesando. Inténtalo más tarde.
error-charge_disputed = El pago está en disputa, así que la entrada no se puede revender.
error-charge_too_old = El pago tiene más de 180 días, así que la entrada no se puede revender.
error-nothing_paid = Una entrada gratuita o reembolsada no se puede revender.
error-paid_at_box_office = Una entrada de taquilla no se puede revender.
